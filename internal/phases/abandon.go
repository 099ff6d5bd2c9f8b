package phases

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// WhyNotAbandon returns the reason that the running plan cannot be abandoned, or "" if it can.
// Abandoning a plan requires proof that the open step has changed nothing.
func WhyNotAbandon(s record.State, snap facts.Snapshot) string {
	if s.Run == nil {
		return "no plan is running"
	}
	if s.Suspended != nil || s.Adopting() { // what is left is planned again
		step, _ := s.OpenStep()
		if len(s.StoppedByUs())+len(s.Starts()) > 0 && s.Blocked == nil || slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return s.Run.Actions[a.ID].AwaitsOutcome() }) {
			return "its step is in progress"
		}
		return wouldStayDown(s, step, snap)
	}
	// What is left of an upgrade plan follows from the facts. Half a migration needs a revert.
	p := s.Run.Plan
	if row, _ := catalog.Named(p.Called()); (!row.Journey || p.Revert) && slices.ContainsFunc(p.Steps, func(step plan.Step) bool {
		return !s.Run.Done[step.ID].IsZero() && !step.Harmless()
	}) {
		return "the plan " + p.Called() + " has already changed the cluster"
	}
	step, _ := s.OpenStep()
	for _, a := range step.Actions {
		switch st := s.Run.Actions[a.ID]; {
		case st.AwaitsOutcome():
			return "the action " + a.ID + " is still running"
		case st.Begun.IsZero(), st.Status == record.NotBegun, a.Kind.Harmless():
		case !st.HasFailed() || !provenUndone(a, snap, st.Ended):
			return "the action " + a.ID + " has changed the cluster, or may have"
		}
	}
	return ""
}

// wouldStayDown names a node that the running restart or restoration has left down. An emptied broker needs
// the plan node-replace, and the other plans that suspend a step are offered again.
func wouldStayDown(s record.State, step plan.Step, snap facts.Snapshot) string {
	for _, id := range s.Left(step.Batch) {
		emptied, _ := gates.Emptied(snap, id)
		if s.Restarting() && gates.Down(snap, id) && !emptied {
			return fmt.Sprintf("node %d is down: fix the cause and retry, or start it yourself. "+
				"If a broker will not return, declare it lost", id)
		}
	}
	return ""
}

// provenUndone wants facts from after the failure.
func provenUndone(a plan.Action, snap facts.Snapshot, failed time.Time) bool {
	switch a.Kind {
	case plan.RaiseFeature:
		l, known := snap.Log.Get()
		leader, answers := snap.API[l.Leader].Get()
		return known && answers && snap.Log.Begun().After(failed) && snap.API[l.Leader].Begun().After(failed) &&
			l.Image.Features[a.Feature] < a.Level && leader.Finalized[a.Feature] < a.Level
	case plan.StopZooKeeper:
		members, _ := snap.Ensemble.Get()
		return snap.Ensemble.Begun().After(failed) && slices.ContainsFunc(members, func(m facts.ZKMember) bool { return m.Address == a.Server && !m.Down && !m.Silent })
	default:
		return false
	}
}
