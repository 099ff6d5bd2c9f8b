package connect

import (
	"crypto/tls"
	"io"
	"log"
	"net/http/httptest"
	"testing"
)

// With TLS 1.2, the handshake fails after the listener has presented its chain.
func TestLook_ReturnsTheChainOfAListenerThatRequiresAClientCertificate(t *testing.T) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		server := httptest.NewUnstartedServer(nil)
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.TLS = &tls.Config{MaxVersion: version, ClientAuth: tls.RequireAnyClientCert}
		server.StartTLS()
		t.Cleanup(server.Close)
		got, err := Look(t.Context(), nil, server.Listener.Addr().String())
		if err != nil || got.Failure != nil {
			t.Fatalf("%s: %v, %v", tls.VersionName(version), err, got.Failure)
		}
		if len(got.Chain) != 1 || !got.Chain[0].Equal(server.Certificate()) {
			t.Errorf("%s: the chain of %d certificates is not the listener's", tls.VersionName(version), len(got.Chain))
		}
	}
}
