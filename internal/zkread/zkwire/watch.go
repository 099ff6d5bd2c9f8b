package zkwire

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

const (
	opAddWatch          = 106 // since 3.6
	persistentRecursive = 1
	xidEvent            = -1
	// maxChanged bounds the memory between two calls of Changed.
	maxChanged = 100_000
)

// ErrUnwatched means that any znode may have changed.
var ErrUnwatched = errors.New("ZooKeeper has not reported its changes")

// Changed returns the znodes at or below the roots that were created, written or deleted since the
// last call, which must have named the same roots. It returns ErrUnwatched on the first call, after
// a lost connection, and always before ZooKeeper 3.6. A changed ACL is not reported.
func (c *Client) Changed(ctx context.Context, roots []string) ([]string, error) {
	if c.single.Load() || c.noWatches.Load() {
		return nil, ErrUnwatched
	}
	on, err := c.at(ctx, 0)
	if err == nil {
		_, err = c.sync(ctx, on) // the events of all earlier writes precede its response
	}
	if err != nil {
		return nil, err
	}
	changed := on.swapChanged(map[string]bool{})
	if changed == nil {
		if err := c.watch(ctx, on, roots); err != nil {
			on.swapChanged(nil)
		}
		return nil, ErrUnwatched
	}
	paths := make([]string, 0, len(changed))
	for path := range changed {
		paths = append(paths, strings.TrimPrefix(path, c.addr.Chroot))
	}
	return paths, nil
}

func (c *Client) watch(ctx context.Context, on *conn, roots []string) error {
	for _, root := range roots {
		request := func(e *encoder) {
			e.string(FullPath(c.addr.Chroot, root))
			e.int32(persistentRecursive)
		}
		asked, err := on.ask(ctx, opAddWatch, request, piece)
		if err != nil {
			return err
		}
		r, err := on.wait(ctx, asked)
		if err != nil {
			return err
		}
		if r.code != 0 { // an old server ends the session, and one with WatchManagerOptimized logs an error
			c.noWatches.Store(true)
			return &CodeError{r.code}
		}
	}
	return nil
}

func (c *conn) swapChanged(next map[string]bool) (changed map[string]bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed, c.changed = c.changed, next
	return changed
}

// readEvent notes the znode of a watch event.
func (c *conn) readEvent(size int) error {
	body, err := c.body(size)
	if err != nil {
		return err
	}
	d := decoder{b: body}
	_, _, path := d.int32(), d.int32(), string(d.buffer()) // after the event's type and the session's state
	if d.err != nil {
		return fmt.Errorf("watch event: %w", d.err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.changed != nil {
		c.changed[path] = true
	}
	if len(c.changed) > maxChanged {
		c.changed = nil
	}
	return nil
}
