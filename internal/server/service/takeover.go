package service

import (
	"context"
	"errors"
	"fmt"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/mirror"
)

// ErrStillActive rejects a takeover from a service that is running.
var ErrStillActive = errors.New("the active service is still running: stop it first")

// TakeOver restores the mirror into the data directory unless the heartbeat changes or ZooKeeper
// shows a holder of one of the migrations. The result is false if the directory already owned the mirror.
func TakeOver(ctx context.Context, dir, data string, migrations []config.Migration) (bool, error) {
	pair := mirror.Pair{Mirror: dir, Data: data, Known: known}
	if err := pair.Check(); errors.Is(err, journal.ErrLocked) {
		return false, fmt.Errorf("a service is running on %s: %w", data, ErrStillActive)
	} else if err != nil {
		return false, err
	}
	if active, err := pair.Active(); active || err != nil {
		return false, err
	}
	first, err := pair.Heartbeat()
	if err != nil {
		return false, err
	}
	for range mirror.Silence / standbyPoll {
		if err := sleep.For(ctx, standbyPoll); err != nil {
			return false, err
		}
		if beat, err := pair.Heartbeat(); err != nil {
			return false, err
		} else if beat != first {
			return false, fmt.Errorf("the heartbeat in the mirror has changed: %w", ErrStillActive)
		}
	}
	if held := readLocks(ctx, migrations, nil).held; held != nil {
		return false, fmt.Errorf("%w: %w", held, ErrStillActive)
	}
	candidate, err := pair.Restore()
	if err != nil {
		return false, err
	}
	return true, errors.Join(candidate.Claim(), candidate.Close())
}
