package execute

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/engine/drill"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/plan"
)

// personLimit is how long a drill waits for a person to bring a controller back.
const personLimit = time.Hour

// watchEvery is how often the port of a node is looked at that a person takes
// away: what a drill measures begins within it.
const watchEvery = 50 * time.Millisecond

func (e *Executor) drivenByHand() bool {
	return slices.ContainsFunc(e.m.Nodes, func(n config.Node) bool { return n.Access.IsManual() })
}

func personal(kind plan.ActionKind, n config.Node, argv []string) *plan.Action {
	return &plan.Action{ID: fmt.Sprintf("%s-%d", kind, n.ID), Kind: kind, Node: &n.ID, Argv: argv, Manual: true}
}

// byHand lets a person take the active controller away and bring it back, and
// looks at its port.
func (e *Executor) byHand(t Task, n config.Node, take []string, missed *atomic.Bool) drill.Commands {
	away := plan.Stop
	if t.Action.Drill == "crash" {
		away = plan.Kill
	}
	var gone time.Time
	return drill.Commands{
		TakenAt: func() time.Time { return gone },
		Take: func(ctx context.Context) (err error) {
			err = nodectl.Disrupt(ctx, t.Permit, func() (err error) {
				t.report(Progress{Manual: personal(away, n, take)})
				defer t.report(Progress{})
				gone, err = e.untilGone(ctx, n)
				return err
			})
			missed.Store(errors.Is(err, nodectl.ErrNotBegun))
			return err
		},
		Return: func(ctx context.Context) error {
			t.report(Progress{Manual: personal(plan.Start, n, n.Commands.Start)})
			defer t.report(Progress{})
			return e.untilUp(ctx, n)
		}}
}

const (
	leaderEvery = 500 * time.Millisecond // how often it is asked who leads while a person is awaited
	goesWithin  = 15 * time.Second       // a controller that no longer leads closes its port, if it is being stopped
)

// untilGone waits for a person to take the active controller away and answers
// when that was first seen: a clean stop hands the lead over before it closes the
// port. One that loses the lead and stays up was not taken away by anybody.
func (e *Executor) untilGone(ctx context.Context, n config.Node) (gone time.Time, err error) {
	asked := time.Now()
	for range sleep.Poll(ctx, watchEvery) {
		up, err := e.isUp(ctx, n)
		switch {
		case err == nil && !up && gone.IsZero():
			return time.Now(), nil
		case err == nil && !up:
			return gone, nil
		case !gone.IsZero() && time.Since(gone) > goesWithin:
			return gone, fmt.Errorf("%s is no longer the active controller and was not stopped, so nothing was measured; %s repeats the drill with the current active controller", nodectl.Label(n), cmdline.For(e.m.Name, "migrator retry").Code())
		}
		if gone.IsZero() && time.Since(asked) >= leaderEvery {
			asked = time.Now()
			limited, cancel := context.WithTimeout(ctx, leaderEvery)
			if leader, _, err := e.leader(limited, drill.AskAll); err == nil && leader != n.ID {
				gone = time.Now()
			}
			cancel()
		}
	}
	return gone, fmt.Errorf("wait for the manual action on %s: %w", nodectl.Label(n), ctx.Err())
}

func (e *Executor) untilUp(ctx context.Context, n config.Node) error {
	for range sleep.Poll(ctx, watchEvery) {
		if up, err := e.isUp(ctx, n); err == nil && up {
			return nil
		}
	}
	return fmt.Errorf("wait for the manual action on %s: %w", nodectl.Label(n), ctx.Err())
}

// isUp says whether a node runs: by its command, or by the port of a controller
// that a person drives.
func (e *Executor) isUp(ctx context.Context, n config.Node) (bool, error) {
	if !n.Access.IsManual() {
		return nodectl.IsRunning(ctx, n, e.nodes[n.ID])
	}
	limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
	defer cancel()
	up, err := e.listens(limited, net.JoinHostPort(n.Host, strconv.Itoa(n.Port)))
	if err != nil {
		return false, fmt.Errorf("port of %s: %w", nodectl.Label(n), err)
	}
	return up, nil
}
