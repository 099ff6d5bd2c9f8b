package steps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"migrator/internal/engine/nodectl"
	"migrator/internal/engine/permit"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// check returns nil if an effect is safe now. A recovery.Refusal ends the step, and any
// other error makes it wait.
type check func(context.Context) error

func (q *Runner) permitLifetime() time.Duration {
	return cmp.Or(q.Cluster.Gates.MaxFactAge, nodectl.DefaultPermitLifetime)
}

// grant runs the checks in order and returns a permit if all pass. It is the only source of
// permits for quorum plans. The permit's age counts from the start of the last check, so the
// slow checks come first, and the one whose result can change the soonest comes last.
func (q *Runner) grant(ctx context.Context, checks []check) (p *permit.Permit, err error) {
	for _, c := range checks {
		p = permit.Grant(q.permitLifetime(), nil)
		if err := c(ctx); err != nil {
			return nil, err
		}
	}
	if err := p.Check(ctx); err != nil {
		return nil, fmt.Errorf("%w. If the checks always take this long, raise gates.max_fact_age", err)
	}
	return p, nil
}

// recently skips a costly check that has passed in this step within the lifetime of a permit.
func (q *Runner) recently(name string, c check) check {
	return func(ctx context.Context) error {
		// The monotonic clock stops while the host is suspended, and the wall clock can be set back.
		if at, now := q.passed[name], time.Now(); max(now.Sub(at), now.Round(0).Sub(at)) <= q.permitLifetime() {
			return nil
		}
		err := c(ctx)
		if err == nil {
			q.notePassed(name)
		}
		return err
	}
}

func (q *Runner) notePassed(name string) {
	if q.passed == nil {
		q.passed = map[string]time.Time{}
	}
	q.passed[name] = time.Now()
}

// disrupt waits until the checks pass, and then performs the effect once.
func (q *Runner) disrupt(ctx context.Context, checks []check, effect func() error) error {
	var result error
	err := q.disruptUntilDone(ctx, checks, func() error { result = effect(); return nil })
	return cmp.Or(err, result)
}

// disruptUntilDone repeats an idempotent effect until it succeeds, with new checks each time.
func (q *Runner) disruptUntilDone(ctx context.Context, checks []check, effect func() error) error {
	return q.retryUntil(ctx, func() error {
		p, err := q.grant(ctx, checks)
		if err != nil {
			return err
		}
		return nodectl.Disrupt(ctx, p, effect)
	})
}

// stopChecks returns the checks for stopping a node. sent is true if this step has already
// sent a stop command, which may have cost the quorum its leader.
type stopChecks func(sent bool) []check

// stop stops a node that runs or is about to. Each stop or kill command gets its own permit.
func (q *Runner) stop(ctx context.Context, m member, checks stopChecks) error {
	checkUnits := func(ctx context.Context) error {
		return nodectl.RequireIndependent(ctx, q.Cluster, m.disk, m.Node, m.Commands.Stop, nodectl.ForStop)
	}
	checkPod := func(ctx context.Context) error { return nodectl.RequireAdmissible(ctx, q.Cluster, m.disk, m.Node) }
	for kind, sent := plan.Stop, false; ; sent = true {
		limit := q.Cluster.Gates.StepTimeout
		canKill := kind == plan.Stop && m.Role != cluster.Broker && len(m.Commands.Kill) > 0
		if canKill {
			limit = stopGrace
		}
		late, err := q.stopOnce(ctx, m, kind, append([]check{checkUnits, checkPod}, checks(sent)...), limit)
		switch {
		case err != nil && late && ctx.Err() != nil:
			return fmt.Errorf("%w: %w", errStopInterrupted, err)
		case err == nil || ctx.Err() != nil:
			return err
		case late && canKill:
			kind = plan.Kill
		case !errors.Is(err, errStopLost):
			return err
		}
	}
}

// errStopInterrupted means that a stop command may have been sent, so the node may still exit.
var errStopInterrupted = errors.New("the step ended while the node was stopping")

// errStopLost means that a controller's stop or kill command was cut off and had no effect.
var errStopLost = errors.New("the connection was lost during the stop command")

// stopOnce waits for a permit, sends one command, and waits for the node to exit.
// late is true if the node has not exited within limit after the permit.
func (q *Runner) stopOnce(ctx context.Context, m member, kind plan.ActionKind, checks []check, limit time.Duration) (late bool, err error) {
	var result error
	err = q.retryUntil(ctx, func() error {
		running, err := nodectl.MayRun(ctx, m.Node, m.disk)
		if result = err; err != nil || !running {
			return nil
		}
		p, err := q.grant(ctx, checks)
		if err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		if result = m.sendStopAndWait(limited, p, kind); errors.Is(result, permit.ErrDenied) {
			return result
		}
		if result == nil && kind == plan.Stop {
			q.noteStopped(m.ID)
		}
		late = limited.Err() != nil
		return nil
	})
	return late, cmp.Or(err, result)
}

func (m member) sendStopAndWait(ctx context.Context, p *permit.Permit, kind plan.ActionKind) error {
	action := plan.Action{Kind: kind, Argv: m.Commands.Stop}
	if kind == plan.Kill {
		action.Argv = m.Commands.Kill
	}
	lost, err := nodectl.SendStop(ctx, p, nodectl.Once, m.disk, m.Node, action)
	switch {
	case err != nil:
		return err
	case !lost:
		return nodectl.Await(ctx, m.Node, m.disk, false, math.MaxInt64)
	case m.Role == cluster.Broker: // a controlled shutdown can take minutes, so the command is not repeated
		if err := nodectl.Await(ctx, m.Node, m.disk, false, nodectl.UnseenLimit); err != nil {
			return fmt.Errorf("the connection to %s was lost during its stop command, and it has not stopped: %w", m.Name(), err)
		}
		return nil
	}
	if err = nodectl.Await(ctx, m.Node, m.disk, false, nodectl.DoubtLimit); errors.Is(err, nodectl.ErrNoEffect) {
		return fmt.Errorf("%s: %w", m.Name(), errStopLost)
	}
	return err
}
