// Package delayproxy puts a network round trip between a test and a local server.
package delayproxy

import (
	"context"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// Proxy delays every request by the same time, however many are in flight, as distance does.
type Proxy struct {
	Address string
	delay   atomic.Int64
}

// Start forwards to target until the test ends.
func Start(t testing.TB, target string, delay time.Duration) *Proxy {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	p := &Proxy{Address: listener.Addr().String()}
	p.SetDelay(delay)
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go p.forward(t.Context(), client, target)
		}
	}()
	return p
}

// SetDelay applies to the bytes that arrive from now on.
func (p *Proxy) SetDelay(delay time.Duration) { p.delay.Store(int64(delay)) }

func (p *Proxy) forward(ctx context.Context, client net.Conn, target string) {
	defer client.Close()
	server, err := new(net.Dialer).DialContext(ctx, "tcp", target)
	if err != nil {
		return
	}
	type packet struct {
		data []byte
		due  time.Time
	}
	line := make(chan packet, 4096)
	defer close(line)
	go func() { _, _ = io.Copy(client, server); _ = client.Close() }()
	go func() {
		defer server.Close()
		for next := range line {
			time.Sleep(time.Until(next.due))
			_, _ = server.Write(next.data) // the other direction closes the connection
		}
	}()
	buffer := make([]byte, 32<<10)
	for n, err := client.Read(buffer); err == nil; n, err = client.Read(buffer) {
		line <- packet{append([]byte(nil), buffer[:n]...), time.Now().Add(time.Duration(p.delay.Load()))}
	}
}
