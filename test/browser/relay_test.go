package browser

import (
	"io"
	"net"
	"sync"
	"testing"
)

// tcpRelay is a TCP proxy that a test can disconnect.
type tcpRelay struct {
	net.Listener
	to string

	mu    sync.Mutex
	off   bool
	conns []net.Conn
}

func startRelay(t *testing.T, to string) *tcpRelay {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &tcpRelay{Listener: l, to: to}
	var serving sync.WaitGroup
	serving.Go(r.serve)
	t.Cleanup(func() { l.Close(); r.cut(true); serving.Wait() })
	return r
}

func (r *tcpRelay) address() string { return r.Addr().String() }

// cut closes all connections. While off is true, new connections are closed too.
func (r *tcpRelay) cut(off bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.off = off
	for _, c := range r.conns {
		c.Close()
	}
	r.conns = nil
}

func (r *tcpRelay) serve() {
	for {
		from, err := r.Accept()
		if err != nil {
			return
		}
		to, err := net.Dial("tcp", r.to)
		r.mu.Lock()
		if err != nil || r.off {
			from.Close()
			if to != nil {
				to.Close()
			}
			r.mu.Unlock()
			continue
		}
		r.conns = append(r.conns, from, to)
		r.mu.Unlock()
		for _, pair := range [][2]net.Conn{{from, to}, {to, from}} {
			go func() {
				_, _ = io.Copy(pair[0], pair[1]) // returns when either side closes
				pair[0].Close()
				pair[1].Close()
			}()
		}
	}
}
