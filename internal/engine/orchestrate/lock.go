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
// If optional is set, the check passes while ZooKeeper is unreachable.
func (x *runner) lockCheck(optional bool) func(context.Context) error {
	return x.lockCheckAt(x.eval.lock, optional)
}

// askingLockCheck is an optional check that asks ZooKeeper even if the last poll has not reached it.
// That poll may have failed only because this host was suspended, while another service took over.
func (x *runner) askingLockCheck() func(context.Context) error {
	lock := x.eval.lock
	lock.Current = true
	return x.lockCheckAt(lock, true)
}

func (x *runner) lockCheckAt(lock phases.Lock, optional bool) func(context.Context) error {
	return func(ctx context.Context) error {
		if lock.Denied() {
			return errors.New(lock.Why())
		}
		// After a suspension, the facts are outdated too, so they must not excuse a loss that was just seen.
		if x.deps.Lock == nil || optional && !lock.Current && !x.lockLost.Load() {
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
		defer cancel()
		err := x.deps.Lock.Confirm(ctx)
		var held *execute.HeldError
		var stale *execute.StaleError
		lost := errors.As(err, &held) || errors.As(err, &stale) || errors.Is(err, execute.ErrNotHeld)
		if x.lockLost.Store(lost); err == nil || optional && !lost {
			return nil
		}
		return fmt.Errorf("the driver lock is not confirmed: %w", err)
	}
}

// whyLockDenied is empty unless another service manages the cluster.
func (e *evaluator) whyLockDenied() string {
	if !e.lock.Denied() {
		return ""
	}
	return fmt.Sprintf("%s fail: %s. %s", gates.OneDriver, e.lock.Why(), gates.LockAction(e.lock.Last))
}
