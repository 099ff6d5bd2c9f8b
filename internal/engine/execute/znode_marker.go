package execute

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"
)

// MarkerPath is a persistent znode that records the journal position of the last lock holder. It
// outlives the lock, so that an older copy of that journal can be detected as stale.
const MarkerPath = "/migrator/journal"

// StaleError indicates that the migration has advanced beyond the state in this service's journal.
type StaleError struct {
	Reason string
	Holder string // of the lock; empty if it is free
}

func (e *StaleError) Error() string { return "the data directory is out of date: " + e.Reason }

// RequireMarker makes the lock depend on the content of the marker: check runs at
// every acquisition and returns a *StaleError to refuse it. Call it before Acquire.
func (z *ZNodes) RequireMarker(check func(marker []byte) error) {
	z.mu.Lock()
	defer z.mu.Unlock()
	z.checkMarker = check
}

// Mark confirms with ZooKeeper that the lock is ours and replaces the marker. The
// write is conditional on the content that passed the check, so of two journals
// that diverge only one can continue. Calls must not overlap.
func (z *ZNodes) Mark(ctx context.Context, marker []byte) error {
	var err error
	for range 3 {
		if _, err = z.look(ctx); err != nil {
			return err
		}
		var stat *zk.Stat
		if stat, err = z.verifyMarker(ctx); err != nil {
			return err
		}
		if stat == nil {
			// Writable under any login, because a service may change its credentials during
			// a migration. The marker guards against mistakes; the lock controls access.
			_, err = call(ctx, func() (string, error) {
				return z.createOurs(MarkerPath, marker, 0, zk.PermRead|zk.PermWrite)
			})
		} else {
			_, err = call(ctx, func() (*zk.Stat, error) { return z.conn.Set(z.full(MarkerPath), marker, stat.Version) })
		}
		if err == nil {
			return nil
		}
		if !again(err) && !errors.Is(err, zk.ErrBadVersion) && !errors.Is(err, zk.ErrNodeExists) && !errors.Is(err, zk.ErrNoNode) {
			break
		}
	}
	return z.failed("write "+MarkerPath, err)
}

// verifyMarker checks the marker and returns its stat, nil if there is no marker.
// A stale service releases the lock, so that the up-to-date one can take it.
func (z *ZNodes) verifyMarker(ctx context.Context) (*zk.Stat, error) {
	z.mu.Lock()
	check := z.checkMarker
	z.mu.Unlock()
	if check == nil {
		return nil, nil
	}
	type znode struct {
		data []byte
		stat *zk.Stat
	}
	marker, err := call(ctx, func() (znode, error) {
		data, stat, err := z.conn.Get(z.full(MarkerPath))
		return znode{data, stat}, err
	})
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return nil, nil
	case err != nil:
		return nil, z.failed("read "+MarkerPath, err)
	}
	err = check(marker.data)
	var stale *StaleError
	if !errors.As(err, &stale) {
		return marker.stat, err
	}
	z.mu.Lock()
	z.lose()
	z.mu.Unlock()
	seen, err := z.read(ctx)
	if seen.present && seen.stat.EphemeralOwner == z.conn.SessionID() {
		_, err = call(ctx, func() (struct{}, error) { return struct{}{}, z.conn.Delete(z.full(lockPath), seen.stat.Version) })
	} else {
		stale.Holder = seen.owner
	}
	if err != nil {
		return nil, fmt.Errorf("%w; release %s: %w", stale, lockPath, err)
	}
	return nil, stale
}

// Available returns nil if the lock is free and the marker passes the check. It does not acquire
// the lock. The error is a *HeldError, a *StaleError, or that of the failed ZooKeeper request.
func (z *ZNodes) Available(ctx context.Context) error {
	seen, err := z.read(ctx)
	if err != nil {
		return err
	}
	if seen.present {
		return &HeldError{Owner: seen.owner, Since: time.UnixMilli(seen.stat.Ctime)}
	}
	_, err = z.verifyMarker(ctx)
	return err
}
