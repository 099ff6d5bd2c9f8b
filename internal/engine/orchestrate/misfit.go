package orchestrate

import (
	"fmt"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
)

// lossy is what the files that a running plan is still to write would lose of
// the brokers' dynamic settings.
type lossy struct {
	at  facts.Fact[map[string]map[string]*string] // the settings that it was judged by; zero until they were read
	why []string
}

// weigh judges the running plan's files anew whenever the settings were read again.
func (m *Machine) weigh(s facts.Snapshot) {
	if s.Dynamic.Known() && !s.Dynamic.Begun().Equal(m.lossy.at.Begun()) {
		m.lossy = lossy{at: s.Dynamic, why: planner.Lossy(m.state, m.live, s, m.deps.Blobs.Get)}
	}
}

// misfit says why the running plan must not go on; "" when it may.
func (m *Machine) misfit() string {
	switch {
	case len(m.conflicts) > 0:
		return "migrations.yaml or the program changed since the approval: " + m.conflicts[0]
	case m.state.Run != nil && m.state.Run.Relisted:
		return "the quorum has other controllers than at the approval"
	case len(m.lossy.why) > 0:
		return m.lossy.why[0]
	}
	return ""
}

// unweighed: brokers are about to start in KRaft mode, and nobody has seen since
// this process began what their files would lose.
func (m *Machine) unweighed(step plan.Step) bool {
	if step.Kind != plan.Roll || step.Mode != cluster.KRaft || m.lossy.at.Known() || m.state.Run.Plan.Phase != cluster.Hybrid || len(m.state.StoppedByUs()) > 0 {
		return false
	}
	m.decision = phases.Decision{Verb: phases.Wait, Step: step, Why: fmt.Sprintf("the brokers' dynamic settings are unknown: %s", m.snap.Dynamic.Cause())}
	return true
}
