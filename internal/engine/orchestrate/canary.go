package orchestrate

import (
	"context"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// runCanary keeps our own client running while its topic exists and the
// migration is not finished.
func (m *Machine) runCanary(ctx context.Context) {
	m.deps.Canary.Quiet(m.state.Run != nil && m.state.Run.Plan.Revert)
	m.deps.Canary.Rest(m.calm())
	want := m.state.CanaryTopic && !m.state.Finished && !m.cfg.Canary.Off && !m.removing() && m.lock.Owned(m.state, m.judgement)
	m.canaryError = ""
	switch {
	case want && !m.canaryOn:
		if err := m.deps.Canary.Start(ctx); err != nil {
			m.canaryError = err.Error()
			m.deps.Log.Warn("the canary cannot start; it is tried again", "cluster", m.cfg.Name, "error", err.Error())
			return
		}
		m.canaryOn = true
	case !want && m.canaryOn:
		m.stopCanary()
	}
}

const (
	// calmest is the time between metadata writes at rest in a small cluster.
	calmest = 5 * time.Second
	// calmPerBroker: each broker on ZooKeeper asks it about nine questions for each
	// change of a setting, whosever it is: as the notice comes, and as it goes. So all
	// of them together ask seven a second.
	calmPerBroker = 1250 * time.Millisecond
)

// calm is the time between our client's metadata writes while the migration
// rests, which can be for days; zero while something goes on.
func (m *Machine) calm() time.Duration {
	step, open := m.state.OpenStep()
	switch {
	case open && step.Kind == plan.SoakEnd, m.state.Run == nil:
	default:
		return 0
	}
	if m.state.Phase == cluster.DualWrite {
		return calmest // no broker is left on ZooKeeper
	}
	return max(calmest, calmPerBroker*time.Duration(len(m.inv.Brokers)))
}

// removing: the step that deletes the topic is open.
func (m *Machine) removing() bool {
	step, ok := m.state.OpenStep()
	return ok && step.ID == "canary-remove"
}

func (m *Machine) stopCanary() {
	if !m.canaryOn {
		return
	}
	m.canaryOn = false
	defer m.noteCanary()
	stopping, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if err := m.deps.Canary.Stop(stopping); err != nil {
		m.deps.Log.Warn("the canary did not stop cleanly", "cluster", m.cfg.Name, "error", err.Error())
	}
}

// noteCanary journals what the present run of the client has seen.
func (m *Machine) noteCanary() {
	id, seen, ok := m.deps.Canary.Run()
	if !ok {
		return
	}
	m.append(record.KindCanary, service, record.Body{Canary: &record.Canary{Run: id, Client: seen.Client}})
}
