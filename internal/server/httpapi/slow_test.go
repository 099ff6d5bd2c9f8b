package httpapi

import (
	"context"
	"fmt"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
)

// pipeListener accepts unbuffered connections, so a write blocks until the client reads.
type pipeListener struct {
	next   chan net.Conn
	closed chan struct{}
}

func (p pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-p.next:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p pipeListener) Close() error { close(p.closed); return nil }

func (p pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

func TestEvents_StalledClientIsDroppedWithoutBlocking(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := waiting()
		s := newServer(t, m, withToken) // a pipe has no owner
		p := pipeListener{make(chan net.Conn), make(chan struct{})}
		s.socket = p
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- s.Serve(ctx) }()
		browser, server := net.Pipe()
		p.next <- server
		if _, err := fmt.Fprint(browser, "GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer s3cret\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		readers := func() int { m.mu.Lock(); defer m.mu.Unlock(); return len(m.subs) }
		if readers() != 1 {
			t.Fatalf("%d readers", readers())
		}
		start := time.Now()
		for range 100 {
			m.publish(func(now *status.Status) { now.Seq++ })
		}
		if took := time.Since(start); took > 0 {
			t.Errorf("publishing waited %s for the browser", took)
		}
		time.Sleep(writeLimit + time.Second)
		synctest.Wait()
		if readers() != 0 {
			t.Error("the stalled browser is still subscribed")
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
