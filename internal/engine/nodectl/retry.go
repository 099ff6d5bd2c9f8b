package nodectl

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/remote"
)

const (
	// ReconnectLimit is for a way to a node that breaks to come back; the node may be down
	// meanwhile.
	ReconnectLimit = 20 * time.Second
	// mostPause between two tries: who refuses us writes each into a log.
	mostPause = 2 * time.Second
)

// ErrNotBegun: the action had no valid permit, or the connection broke before it had any effect.
// The step may be tried again, once its gates have been judged again.
var ErrNotBegun = errors.New("no action was started")

// Tries does what is safe to repeat, once or for a while.
type Tries func(ctx context.Context, try func() error) error

// Once does not repeat.
func Once(_ context.Context, try func() error) error { return try() }

// Persist tries again while the way to the node is broken, for ReconnectLimit after that
// was first seen: a try on a host that hangs may take longer by itself.
func Persist(ctx context.Context, try func() error) error {
	err := try()
	until := time.Now().Add(ReconnectLimit)
	for pause := PollInterval; IsTransient(err) && !time.Now().After(until); pause = min(2*pause, mostPause) {
		if sleep.For(ctx, pause) != nil {
			break
		}
		err = try()
	}
	return err
}

// IsTransient tells a way to the node that broke or leads nowhere just now from
// what will be so the next time too.
func IsTransient(err error) bool {
	var notStarted *remote.NotStartedError
	var refused *remote.BecomeError
	switch {
	case errors.Is(err, fs.ErrPermission), errors.Is(err, remote.ErrByHand), errors.As(err, &refused):
		return false
	case errors.As(err, &notStarted):
		return !notStarted.NoProgram() && !errors.Is(notStarted.Err, fs.ErrNotExist)
	default:
		return errors.Is(err, remote.ErrLost) || errors.Is(err, remote.ErrNoAnswer) || errors.Is(err, context.DeadlineExceeded)
	}
}

// Disconnected reports that an action failed because of the connection to its node. A deadline
// alone does not show that: it also ends the wait for a process that never starts.
func Disconnected(err error) bool {
	unreachable := errors.As(err, new(*remote.NotStartedError)) || errors.Is(err, remote.ErrLost) || errors.Is(err, remote.ErrNoAnswer)
	return unreachable && IsTransient(err)
}
