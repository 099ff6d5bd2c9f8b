package orchestrate

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
)

// confirmTimeout covers a ZooKeeper leader election.
const confirmTimeout = 5 * time.Second

// lockCheck returns the check that runs right before an action takes effect. The
// snapshot behind the decision can be old, for example after the host was suspended.
func (m *Machine) lockCheck() func(context.Context) error {
	lock, optional, confirm := m.lock, phases.ActsUnconfirmed(m.state), m.deps.ConfirmLock
	return func(ctx context.Context) error {
		if lock.Denied() {
			return fmt.Errorf("%w: %s", execute.ErrNotBegun, lock.Why())
		}
		if confirm == nil || optional && !lock.Current {
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
		defer cancel()
		err := confirm(ctx)
		var held *execute.HeldError
		var stale *execute.StaleError
		lost := errors.As(err, &held) || errors.As(err, &stale) || errors.Is(err, execute.ErrNotHeld)
		if err == nil || optional && !lost {
			return nil
		}
		return fmt.Errorf("%w: the driver lock is not confirmed: %w", execute.ErrNotBegun, err)
	}
}

// refuseWithoutLock rejects a command that starts work, which would otherwise run
// unexpectedly once this service gets the lock. Pausing is always possible.
func (m *Machine) refuseWithoutLock(v Verb) error {
	if !m.lock.Denied() || v == Pause || v == Resume || v == Rehearsal {
		return nil
	}
	return refuse("gates", 3, "refused: %s fail: %s. %s", gates.OneDriver, m.lock.Why(), gates.LockAction(m.lock.Last))
}
