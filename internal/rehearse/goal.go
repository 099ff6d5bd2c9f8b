package rehearse

import (
	"context"
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/schema"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
)

// goal is where the rehearsal of an existing cluster ends.
type goal struct {
	to     cluster.Phase // the last phase; finalize: the whole migration
	revert bool          // then back to plain ZooKeeper

	begun     bool // an earlier run approved a plan forward
	returning bool // the way back was begun, by this run or an earlier one
	asked     bool // by this run
	attempt   int  // in which it was begun: its end begins another
}

// newGoal looks in the journal of earlier runs how far they got.
func newGoal(to cluster.Phase, revert bool, entries []journal.Entry) (*goal, error) {
	g := &goal{to: to, revert: revert}
	for _, e := range entries {
		if e.Kind != string(record.KindApproved) {
			continue
		}
		event, err := schema.Decode(e)
		if err != nil {
			return nil, err
		}
		p := event.Body.Approved
		g.begun = g.begun || p != nil && !p.Plan.Revert
		if p != nil && p.Plan.Revert && p.Plan.Phase == cluster.Initial {
			g.returning, g.attempt = revert, e.Attempt
		}
	}
	return g, nil
}

// see takes one status in.
func (g *goal) see(ctx context.Context, f *follower, now status.Status) (busy, done bool, err error) {
	switch {
	case g.returning && g.back(now):
		f.announce(now, "reverted to ZooKeeper mode")
		return true, true, nil
	case g.returning && (g.asked || !resting(now)):
		return true, false, nil
	case !g.returning && !g.begun && !f.acted && underWay(now):
		return false, false, foreign(f.name, *now.Phase)
	case !g.returning && now.Phase != nil && now.Phase.Index() > g.to.Index():
		return false, false, g.beyond(f.name, *now.Phase)
	case !g.returning && !g.reached(now):
		return now.Plan != nil && now.Plan.Phase.Index() > g.to.Index(), false, nil
	case !g.revert:
		return true, true, nil
	}
	if !g.returning {
		g.returning, g.attempt = true, now.Attempt
	}
	g.asked, err = f.goBack(ctx, now, cluster.Initial)
	return true, false, err
}

// beyond ends a rehearsal on a cluster that stands further than it was to go:
// the only plans there lead still further, to the point of no return and past it.
func (g *goal) beyond(name string, at cluster.Phase) error {
	e := &BlockedError{What: fmt.Sprintf("%s is already in %s, but this rehearsal was to end in %s", name, at, g.to),
		ToDo: "repeat the command with --then-revert and without --to: it continues to the end of dual-write and then reverts to ZooKeeper mode"}
	if at == cluster.Finalize {
		e.ToDo = "this phase cannot be reverted: rebuild the cluster, and use a new data directory"
	}
	return e
}

// underWay: the cluster has left the beginning, or its controllers run.
func underWay(now status.Status) bool {
	return now.Phase != nil && (*now.Phase != cluster.Initial || now.PhaseComplete)
}

// foreign ends a rehearsal whose journal does not know how the cluster came to
// where it stands: hours later its evidence would lack that part.
func foreign(name string, at cluster.Phase) error {
	e := &BlockedError{What: fmt.Sprintf("the migration of %s has already started (phase %s), but the journal in the data directory has no record of it, so this would not be a complete rehearsal", name, at),
		ToDo: fmt.Sprintf("specify the data directory of the rehearsal that started it (--data), or first revert the cluster with `migrator serve` and %s, or rebuild it", cmdline.For(name, "migrator revert --to initial").Code())}
	if at == cluster.Finalize {
		e.ToDo = "specify the data directory of the rehearsal that started it (--data), or rebuild the cluster, because this phase cannot be reverted"
	}
	return e
}

// reached: the phase is complete, and what is offered or waited for now lies
// beyond it. The end of a whole migration is seen by its run status.
func (g *goal) reached(now status.Status) bool {
	return g.to != cluster.Finalize && now.Phase != nil && *now.Phase == g.to && now.PhaseComplete && resting(now) && (now.Plan == nil || now.Plan.Phase != g.to)
}

func (g *goal) back(now status.Status) bool {
	return now.Phase != nil && *now.Phase == cluster.Initial && now.Attempt > g.attempt && resting(now)
}

func resting(now status.Status) bool {
	return now.RunStatus == status.NeedsApproval || now.RunStatus == status.Waiting
}
