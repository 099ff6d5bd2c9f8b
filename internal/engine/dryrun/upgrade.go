package dryrun

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// state approximates the journal state from the observed facts.
func (s *Seen) state(m config.Migration) record.State {
	state := record.New()
	state.Phase, state.ClusterID = s.Located.Phase, s.ClusterID
	if !m.Journey() || !s.Snapshot.Ended() {
		return state
	}
	state.Phase = cluster.Finalize // even while a broker is down
	state.Onward = !slices.ContainsFunc(m.Inventory().Controllers, func(n cluster.Node) bool {
		mode, _ := s.Snapshot.Mode(n).Get()
		return mode == cluster.KRaftMigrating
	})
	if members, _ := s.Snapshot.Ensemble.Get(); facts.ZooKeeperOff(members) {
		state.Completed[catalog.Retire] = record.Completed{To: cluster.Finalize, At: s.Snapshot.Begun}
	}
	return state
}

// Routes outlines the remaining plans on the configured route. It adds the other route if that one
// needs a different number of broker restarts.
func (s *Seen) Routes(m config.Migration, restart time.Duration) []planner.Route {
	chosen := m.Route
	out := []planner.Route{s.outline(m, config.Documented, restart), s.outline(m, config.Express, restart)}
	if chosen == config.Express {
		slices.Reverse(out)
	}
	if out[0].BrokerRestarts == out[1].BrokerRestarts {
		return out[:1]
	}
	return out
}

// RestartTime is the expected time of a broker's restart, or 0 if that is unknown.
func (s *Seen) RestartTime(m config.Migration) time.Duration {
	return planner.Inputs{Migration: m, Snapshot: s.Snapshot}.RestartTime()
}

// Remaining outlines the plans that are left on the configured route. If the phase is
// unknown, it includes all of them.
func (s *Seen) Remaining(m config.Migration) planner.Route {
	if !m.Journey() && s.Snapshot.Ended() {
		return planner.Route{Name: m.Route}
	}
	return s.outline(m, cmp.Or(m.Route, config.Documented), s.RestartTime(m))
}

func (s *Seen) outline(m config.Migration, route string, restart time.Duration) planner.Route {
	state := s.state(m)
	m.Route = route
	plans := slices.DeleteFunc(phases.CourseOf(m, state, s.Snapshot).Plans(), func(p catalog.Plan) bool {
		return p.OnDemand || p.To.Index() < s.Offered.Index() || state.Onward && !p.Journey
	})
	return planner.Outline(m, s.Snapshot, plans, restart)
}
