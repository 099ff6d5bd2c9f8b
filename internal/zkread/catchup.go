package zkread

import (
	"context"
	"time"
)

// syncBatchDelay is how long a sync waits for other reads to share it. A poll issues all of its
// reads at once, and each sync adds load to the ensemble.
const syncBatchDelay = 5 * time.Millisecond

// sharedSync is one sync that several reads wait for.
type sharedSync struct {
	done chan struct{}
	err  error // valid after done is closed
}

// catchUp waits until the connected server has every transaction that was committed before the
// call. Only a sync that has not been sent yet can guarantee that.
func (r *Reader) catchUp(ctx context.Context) error {
	r.mu.Lock()
	s := r.next
	if s == nil {
		s = &sharedSync{done: make(chan struct{})}
		r.next = s
		time.AfterFunc(syncBatchDelay, func() { r.sync(s) })
	}
	r.mu.Unlock()
	select {
	case <-s.done:
		return s.err
	case <-ctx.Done():
		return r.unreachable("/", ctx.Err())
	}
}

// sync sends the shared request. It has its own timeout, because the first caller may cancel while
// others still wait.
func (r *Reader) sync(s *sharedSync) {
	r.mu.Lock()
	r.next = nil
	r.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), r.timeout)
	defer cancel()
	_, s.err = r.ask(ctx, "/", func() (node, error) {
		_, err := r.conn.Sync(r.full("/"))
		return node{}, err
	})
	close(s.done)
}
