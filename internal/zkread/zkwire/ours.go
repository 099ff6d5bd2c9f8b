package zkwire

import (
	"context"
	"encoding/binary"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

// ownSessions tracks the sessions of this process. The client address cannot distinguish them from
// other clients on the same host or behind the same NAT.
var ownSessions = struct {
	sync.Mutex
	conns map[*sessionRecorder]bool
	// opening are connections whose session ID has not been read yet.
	opening map[*sessionRecorder]chan struct{}
}{conns: map[*sessionRecorder]bool{}, opening: map[*sessionRecorder]chan struct{}{}}

// sessionLinger is how long a server may continue to list a session after its connection is closed.
const sessionLinger = time.Minute

// Ours reports whether session belongs, or recently belonged, to this process.
func Ours(session int64) bool {
	ownSessions.Lock()
	defer ownSessions.Unlock()
	for c := range ownSessions.conns {
		if c.session == session {
			return true
		}
	}
	return false
}

// AwaitOpening returns when the sessions that this process is opening now are known to
// Ours, or have failed. A server lists a session before its client has read the ID.
func AwaitOpening(ctx context.Context) error {
	ownSessions.Lock()
	pending := slices.Collect(maps.Values(ownSessions.opening))
	ownSessions.Unlock()
	for _, done := range pending {
		select {
		case <-done:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// openSession dials a server and tracks the resulting session in ownSessions.
func (l Login) openSession(ctx context.Context, server string) (net.Conn, error) {
	conn, err := l.Open(ctx, server)
	if err != nil {
		return nil, err
	}
	n := &sessionRecorder{Conn: conn}
	ownSessions.Lock()
	defer ownSessions.Unlock()
	ownSessions.opening[n] = make(chan struct{})
	return n, nil
}

// finishOpening releases AwaitOpening. The caller holds the lock.
func (n *sessionRecorder) finishOpening() {
	if done, ok := ownSessions.opening[n]; ok {
		close(done)
		delete(ownSessions.opening, n)
	}
}

// sessionRecorder captures the session ID from the first response on a connection.
type sessionRecorder struct {
	net.Conn
	head    []byte
	session int64
	closed  time.Time
}

// The session ID follows the length, protocol version and timeout.
const sessionFrom, sessionTo = 12, 20

func (n *sessionRecorder) Read(buf []byte) (int, error) {
	got, err := n.Conn.Read(buf)
	if missing := sessionTo - len(n.head); missing > 0 {
		if n.head = append(n.head, buf[:min(got, missing)]...); len(n.head) == sessionTo {
			n.registerSession()
		}
	}
	return got, err
}

func (n *sessionRecorder) registerSession() {
	ownSessions.Lock()
	defer ownSessions.Unlock()
	maps.DeleteFunc(ownSessions.conns, func(c *sessionRecorder, _ bool) bool {
		return !c.closed.IsZero() && time.Since(c.closed) > sessionLinger
	})
	n.session, ownSessions.conns[n] = int64(binary.BigEndian.Uint64(n.head[sessionFrom:])), true
	n.finishOpening()
}

func (n *sessionRecorder) Close() error {
	ownSessions.Lock()
	n.closed = time.Now()
	n.finishOpening()
	ownSessions.Unlock()
	return n.Conn.Close()
}
