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

// ours are the sessions of this process. Its address does not tell them from those of
// others: on this machine, or behind the same NAT.
var ours struct {
	sync.Mutex
	conns map[*sessionRecorder]bool
	// opening are connections whose session ID has not been read yet.
	opening map[*sessionRecorder]chan struct{}
}

// lingers is how long a member may go on listing a session whose connection we closed.
const lingers = time.Minute

// Ours says that this process has the session, or had it a moment ago.
func Ours(session int64) bool {
	ours.Lock()
	defer ours.Unlock()
	for c := range ours.conns {
		if c.session == session {
			return true
		}
	}
	return false
}

// AwaitOpening returns when the sessions that this process is opening now are known to
// Ours, or have failed. A server lists a session before its client has read the ID.
func AwaitOpening(ctx context.Context) error {
	ours.Lock()
	pending := slices.Collect(maps.Values(ours.opening))
	ours.Unlock()
	for _, done := range pending {
		select {
		case <-done:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// openSession dials a member for a session, which is noted as ours.
func (l Login) openSession(ctx context.Context, server string) (net.Conn, error) {
	conn, err := l.Open(ctx, server)
	if err != nil {
		return nil, err
	}
	n := &sessionRecorder{Conn: conn}
	ours.Lock()
	defer ours.Unlock()
	if ours.opening == nil {
		ours.opening = map[*sessionRecorder]chan struct{}{}
	}
	ours.opening[n] = make(chan struct{})
	return n, nil
}

// opened releases AwaitOpening. The caller holds the lock.
func (n *sessionRecorder) opened() {
	if done, ok := ours.opening[n]; ok {
		close(done)
		delete(ours.opening, n)
	}
}

// sessionRecorder takes the session's id from the first answer on a connection.
type sessionRecorder struct {
	net.Conn
	head    []byte
	session int64
	closed  time.Time
}

// The id stands behind length, protocol version and timeout.
const sessionFrom, sessionTo = 12, 20

func (n *sessionRecorder) Read(into []byte) (int, error) {
	got, err := n.Conn.Read(into)
	if lacks := sessionTo - len(n.head); lacks > 0 {
		if n.head = append(n.head, into[:min(got, lacks)]...); len(n.head) == sessionTo {
			n.note()
		}
	}
	return got, err
}

func (n *sessionRecorder) note() {
	ours.Lock()
	defer ours.Unlock()
	if ours.conns == nil {
		ours.conns = map[*sessionRecorder]bool{}
	}
	maps.DeleteFunc(ours.conns, func(c *sessionRecorder, _ bool) bool { return !c.closed.IsZero() && time.Since(c.closed) > lingers })
	n.session, ours.conns[n] = int64(binary.BigEndian.Uint64(n.head[sessionFrom:])), true
	n.opened()
}

func (n *sessionRecorder) Close() error {
	ours.Lock()
	n.closed = time.Now()
	n.opened()
	ours.Unlock()
	return n.Conn.Close()
}
