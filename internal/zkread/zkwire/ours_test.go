package zkwire

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"testing"
)

func TestAwaitOpening_WaitsForASessionIDThatIsStillInFlight(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	conn, err := Login{}.openSession(t.Context(), server.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	peer, err := server.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	const session = 0x7e57
	if _, err := peer.Write(binary.BigEndian.AppendUint64(make([]byte, sessionFrom), session)); err != nil {
		t.Fatal(err)
	}

	expired, cancel := context.WithCancel(t.Context())
	cancel()
	if err := AwaitOpening(expired); !errors.Is(err, context.Canceled) {
		t.Fatalf("AwaitOpening returned %v before the session ID was read", err)
	}
	if _, err := io.ReadFull(conn, make([]byte, sessionTo)); err != nil {
		t.Fatal(err)
	}
	if err := AwaitOpening(expired); err != nil || !Ours(session) {
		t.Errorf("after the handshake: %v, ours: %t", err, Ours(session))
	}
}
