package execute

import (
	"context"
	"errors"
	"fmt"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// outwaitStop returns when a stop command that was sent without a response can no longer begin. An
// exit does not confirm the command, because the node may have failed by itself. The command would
// then stop the node after its next start.
func outwaitStop(ctx context.Context, t Task, sent time.Time) error {
	if t.Step.Kind == plan.StopControllers { // no start follows, and the cluster is without a controller
		return nil
	}
	return sleep.For(ctx, nodectl.DoubtLimit-time.Since(sent))
}

// requireStopping is for a stop command whose end was not seen: its connection was lost, or
// the service was killed. The command is never sent again here, because other nodes may have
// failed since its gates passed. The error is nil if the node has stopped or is stopping.
func (e *Executor) requireStopping(ctx context.Context, t Task, n config.Node, node remote.Node, lost bool) (Result, error) {
	err := nodectl.Await(ctx, n, node, false, nodectl.DoubtLimit)
	if !errors.Is(err, nodectl.ErrNoEffect) {
		return Result{}, err
	}
	_, state, _ := nodectl.State(ctx, n, node) // a failed look leaves the server log
	last := e.lastLifecycleLine(ctx, t, n, node)
	switch {
	case state == "deactivating" || last == noderead.ShuttingDown || last == noderead.ShutDown:
		return Result{}, nil
	case last != "" && !lost:
		return Result{}, fmt.Errorf("%w: %s has been started again since its stop", nodectl.ErrNotBegun, nodectl.Label(n))
	default:
		return Result{MayArrive: true}, fmt.Errorf("%w: %s is still running, and shows no sign of having received the stop command", nodectl.ErrNotBegun, nodectl.Label(n))
	}
}

// lastLifecycleLine is the newest start or shutdown in the server log since the step began.
// It is empty if there is none, or if the log cannot be read that far back.
func (e *Executor) lastLifecycleLine(ctx context.Context, t Task, n config.Node, node remote.Node) (last noderead.Kind) {
	if t.Cursors[n.ID] == "" {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, 2*nodectl.QueryLimit)
	defer cancel()
	cursors, err := e.since(ctx, t, n, node)
	if err != nil {
		return ""
	}
	f, err := noderead.NewFollower(node, n.Logs, cursors)
	for more := true; more && err == nil; {
		got, failed := f.Poll(ctx)
		for _, event := range got.Events {
			switch event.Kind {
			case noderead.Starting, noderead.StartedZK, noderead.StartedKRaft, noderead.ShuttingDown, noderead.ShutDown:
				last = event.Kind
			default:
			}
		}
		more, err = got.More, failed
	}
	if err != nil {
		return ""
	}
	return last
}

// NeedsStoppedNode reports that the action replaces the file or the binaries of a node that its step has stopped.
func (t Task) NeedsStoppedNode() bool {
	return (t.Action.Kind == plan.Write || t.Action.Kind == plan.Install) && t.Action.Node != nil && t.Step.Stops(*t.Action.Node)
}

// requireStopped sends a node that an operator or a supervisor has started since its stop
// through the gates again. Otherwise it would keep running with its old file, or be restarted
// by the delivery of the new one.
func requireStopped(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	if !t.NeedsStoppedNode() {
		return nil
	}
	var running bool
	err := nodectl.Persist(ctx, func() (err error) { running, _, err = nodectl.State(ctx, n, node); return err })
	if err != nil {
		return err
	}
	if !running {
		return t.requireLock(ctx)
	}
	// A write whose outcome was lost must be completed: the gates would not expect its content.
	if now, err := node.ReadFile(ctx, t.Action.Path); t.Action.Kind == plan.Write && t.Try > 1 && err == nil && remote.Sum(now) == t.Action.After {
		return nil
	}
	return fmt.Errorf("%w: %s has been started again since its stop", nodectl.ErrNotBegun, nodectl.Label(n))
}

// requireLock repeats the check that preceded the action. This process may have been suspended since
// then, and its successor may have undone the step.
func (t Task) requireLock(ctx context.Context) error {
	if t.ConfirmLock == nil {
		return nil
	}
	if err := t.ConfirmLock(ctx); err != nil {
		return fmt.Errorf("%w: %w", nodectl.ErrNotBegun, err)
	}
	return nil
}
