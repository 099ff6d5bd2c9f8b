package phases

import (
	"maps"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// IrreversibleScheduled reports that a plan that cannot be undone will start without an operator.
func IrreversibleScheduled(s record.State) bool {
	if s.Scheduled == nil {
		return false
	}
	row, _ := catalog.Named(s.Scheduled.Plan)
	return row.Confirm
}

// WatchesSchedule reports whether the soak gates are evaluated for a scheduled finalize. The
// approval depends on the soak, so it lasts only as long as a soak would. A drill is evaluated
// against its own limits.
func WatchesSchedule(s record.State) bool {
	step, _ := s.OpenStep()
	return s.Scheduled != nil && s.Scheduled.Plan == string(cluster.Finalize) && step.Kind != plan.DrillStep
}

// WatchSchedule applies the soak policy to one snapshot. reset lists the gates that would reset a
// running soak. Otherwise next is the baseline for later snapshots, or nil if that is unchanged.
func WatchSchedule(s record.State, j gates.Judgement, snap facts.Snapshot, limits plan.Limits, now time.Time) (next *record.Soak, reset string) {
	last := s.Scheduled.Watched
	c := Clock{Soak: last}
	v := c.judgeSoak(j, snap, limits, now)
	if v.reset != "" {
		return nil, v.reset
	}
	if v.election {
		c.noteElection(now)
	}
	if !c.HasLeader || v.interruption != "" {
		c.compareWith(snap)
	}
	if c.HasLeader == last.HasLeader && !v.election && maps.Equal(c.Incarnations, last.Incarnations) {
		return nil, ""
	}
	return &c.Soak, ""
}
