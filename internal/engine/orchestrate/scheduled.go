package orchestrate

import (
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// watchSchedule cancels a scheduled irreversible plan when the cluster has shown a fault since
// the approval. Its gates see only the moment of its start, by which the fault may be gone.
func (x *runner) watchSchedule(monitor status.Monitor) {
	s := x.rec.state
	if !phases.IrreversibleScheduled(s) || x.eval.lock.Denied() {
		return
	}
	if c, ok := monitor.Critical(); ok {
		x.unschedule(record.Unscheduled{Why: "a critical condition occurred while it waited (" + strings.TrimSuffix(c.Headline, ".") + ")", Unhealthy: true})
		return
	}
	if !phases.WatchesSchedule(s) {
		return
	}
	limits := plan.Limits{StepTimeout: x.cfg.Gates.StepTimeout, TolerantSoak: !x.cfg.StrictSoak(cluster.DualWrite)}
	switch next, reset := phases.WatchSchedule(s, x.eval.Judgement, x.eval.Snapshot, limits, x.deps.Now()); {
	case reset != "":
		x.unschedule(record.Unscheduled{Why: "a soak would have been reset while it waited (" + reset + ")", Unhealthy: true})
	case next != nil:
		x.rec.append(record.KindWatched, service, record.Body{Watched: next})
	}
}

// watchFromDrill keeps the election of a drill from counting against a scheduled plan.
func (x *runner) watchFromDrill() bool {
	s := x.rec.state.Scheduled
	if s == nil {
		return true
	}
	watched := phases.AfterDrill(phases.Clock{Soak: s.Watched}, x.eval.Snapshot).Soak
	return !s.Watched.HasLeader || x.rec.append(record.KindWatched, service, record.Body{Watched: &watched})
}
