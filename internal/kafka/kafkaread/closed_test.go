package kafkaread

import (
	"net"
	"strings"
	"testing"
)

func TestBrokers_RequestsFailAfterClose(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	b, err := OpenBrokers([]string{listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	b.Close()
	_, direct := b.LogDirs(t.Context(), "127.0.0.1", listener.Addr().(*net.TCPAddr).Port)
	_, viaSeeds := b.Metadata(t.Context())
	for _, err := range []error{direct, viaSeeds} {
		if err == nil || !strings.Contains(err.Error(), "the client is closed") {
			t.Errorf("got %v, want the error of a closed client", err)
		}
	}
}
