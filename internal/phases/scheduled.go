package phases

import (
	"maps"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// WatchesSchedule reports whether the soak gates are evaluated for an unused approval of finalize.
// The approval depends on the soak, so it lasts only as long as a soak would. A drill is evaluated
// against its own limits.
func WatchesSchedule(s record.State) bool {
	step, _ := s.OpenStep()
	return s.UnusedApproval().Plan == string(cluster.Finalize) && s.Phase == cluster.DualWrite && step.Kind != plan.DrillStep
}

// WatchSchedule applies the soak policy to one snapshot. reset lists the gates that would reset a
// running soak. Otherwise next is the baseline for later snapshots, or nil if that is unchanged.
func WatchSchedule(s record.State, j gates.Judgement, snap facts.Snapshot, limits plan.Limits, now time.Time) (next *record.Soak, reset string) {
	last := s.Watched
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
