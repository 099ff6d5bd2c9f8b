package execute

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
)

// guardStop runs the checks that precede the stop action of a plan.
func (e *Executor) guardStop(ctx context.Context, t Task, node remote.Node, n config.Node) error {
	switch {
	case t.Permit == nil: // no command is sent
		return nil
	case t.Step.Kind == plan.StopControllers:
		if err := e.requireIndependentQuorum(ctx, t); err != nil {
			return err
		}
		return e.checkPermanentStop(ctx, node, n, t.Step)
	case !canWait(t): // the broker is about to delete records
		return nil
	case t.Step.Starts(n.ID):
		if err := e.requireReplaceable(ctx, t, node, n); err != nil {
			return err
		}
		return nodectl.RequireRestartable(ctx, e.m, node, n, t.Action.Argv)
	default:
		return nodectl.RequireIndependent(ctx, e.m, node, n, t.Action.Argv, nodectl.ForRemoval)
	}
}

// trialValidity lets the next try of a stop skip the trial, so that a slow host does not let every permit expire.
const trialValidity = time.Minute

// requireReplaceable keeps a node running if its file could not be replaced.
func (e *Executor) requireReplaceable(ctx context.Context, t Task, node remote.Node, n config.Node) error {
	file, _ := t.Snapshot.Files[n.ID].Get()
	writes := slices.ContainsFunc(t.Step.Actions, func(a plan.Action) bool {
		return a.Kind == plan.Write && *a.Node == n.ID && a.After != cmp.Or(file.SHA256, a.Before)
	})
	trial := fmt.Sprint(n.ID, " ", file.SHA256)
	last, _ := e.triedWrites.Load(trial)
	if passed, _ := last.(time.Time); !writes || time.Since(passed) < trialValidity {
		return nil
	}
	if err := deliver.TryWrites(ctx, node, n); err != nil {
		return fmt.Errorf("%w: the properties file of %s could not be replaced: %w", nodectl.ErrNotBegun, nodectl.Label(n), err)
	}
	e.triedWrites.Store(trial, time.Now())
	return nil
}

// requireIndependentQuorum checks all controllers before a revert stops the first ones. A refusal
// of a later stop would leave the cluster without a controller.
func (e *Executor) requireIndependentQuorum(ctx context.Context, t Task) error {
	stops := slices.DeleteFunc(slices.Clone(t.Step.Actions), func(a plan.Action) bool { return a.Kind != plan.Stop })
	isLater := slices.ContainsFunc(stops, func(a plan.Action) bool { return a.Stage < t.Action.Stage })
	if isLater {
		return nil
	}
	purpose := nodectl.ForRemoval
	if !t.Snapshot.Leader(e.m.Inventory().Controllers).Known() {
		purpose = nodectl.ForOutage // the revert is urgent, but no controller could move a stopped broker's leaders
	}
	var checks errgroup.Group
	for _, stop := range stops {
		n, _ := e.m.Node(*stop.Node)
		if running, _ := t.Snapshot.Running[*stop.Node].Get(); running {
			checks.Go(func() error {
				defer panics.Contain(ctx)
				return nodectl.RequireIndependent(ctx, e.m, e.nodes[n.ID], n, stop.Argv, purpose)
			})
		}
	}
	return checks.Wait()
}

// requireIndependentEnsemble checks all running servers before one is stopped, so that a refusal
// does not leave a part of the ensemble.
func (e *Executor) requireIndependentEnsemble(ctx context.Context, stopping string) error {
	var checks errgroup.Group
	for _, server := range e.m.ZooKeeper.Retire.Servers {
		checks.Go(func() error {
			defer panics.Contain(ctx)
			host, err := e.open(server)
			if err == nil {
				err = nodectl.RequireIndependent(ctx, e.m, host, server, server.Commands.Stop, nodectl.ForRemoval)
			}
			if err != nil && server.Address() != stopping && e.isZooKeeperDown(ctx, server.Address()) {
				return nil
			}
			return err
		})
	}
	return checks.Wait()
}

// canWait: gates said a moment ago that the node may go. They are judged again
// before the next try, since other nodes may fall while the way to this one is
// broken. A stop in doubt cannot wait: the node may be on its way down.
func canWait(t Task) bool { return t.Permit != nil && !t.Restore && !t.Step.GatedOnce() }

// notBegun leaves a stop to be tried again to whoever judges its gates.
func notBegun(t Task, err error) error {
	if !canWait(t) || !nodectl.IsTransient(err) {
		return err
	}
	return fmt.Errorf("%w: %w", nodectl.ErrNotBegun, err)
}

func triesFor(t Task) nodectl.Tries {
	if canWait(t) {
		return nodectl.Once
	}
	return nodectl.Persist
}
