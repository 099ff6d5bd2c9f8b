package simcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/engine/execute"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// recover is a disruptive action without a permit: it completes what an earlier try began.
func (l *Life) recover(ctx context.Context, t execute.Task) (execute.Result, error) {
	switch t.Action.Kind {
	case plan.Stop:
		return l.recoverStop(ctx, t)
	case plan.RunDrill:
		return execute.Result{}, cmp.Or(l.bringBack(ctx), execute.ErrDrillInterrupted)
	case plan.StopZooKeeper:
		defer l.c.still()()
		if !l.c.zk.members[slices.Index(strings.Split(zooKeeperAddress, ","), t.Action.Server)] {
			return execute.Result{Detail: "stopped"}, nil
		}
	default:
	}
	return execute.Result{}, execute.Disrupt(ctx, nil, func() error { return nil })
}

func (l *Life) recoverStop(ctx context.Context, t execute.Task) (execute.Result, error) {
	c, n := l.c, l.c.nodes[*t.Action.Node]
	if err := l.await(ctx, c.cfg.Gates.StepTimeout, fmt.Sprintf("node %d is unreachable", n.ID), func() bool { return !c.unreachable(n.ID) }); err != nil {
		return execute.Result{}, err
	}
	stopping := l.await(ctx, doubtLimit, "still running", func() bool { return n.proc == nil }) == nil
	if ctx.Err() != nil {
		return execute.Result{}, ctx.Err()
	}
	_ = l.within(func() error { // a log command cannot go back to the beginning of the shutdown
		stopping = stopping || n.proc == nil || n.proc.stopping && len(n.Logs.Argv) == 0
		return nil
	})
	if !stopping {
		return execute.Result{MayArrive: true}, fmt.Errorf("%w: node %d is still running", execute.ErrNotBegun, n.ID)
	}
	return l.awaitStop(ctx, n, func() *facts.Drill { return nil })
}

func (l *Life) requireStopped(t execute.Task) error {
	defer l.c.still()()
	if t.NeedsStoppedNode() && l.c.nodes[*t.Action.Node].proc != nil {
		return fmt.Errorf("%w: node %d has been started again since its stop", execute.ErrNotBegun, *t.Action.Node)
	}
	return nil
}
