package orchestrate

import (
	"slices"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
)

// upcoming is the open step of the plan under way, or the one that would open next.
func (m *Machine) upcoming() (step plan.Step, open, ok bool) {
	if m.state.Run == nil {
		return plan.Step{}, false, false
	}
	if step, open := m.state.OpenStep(); open {
		return step, true, true
	}
	next := restartorder.NextStep(m.state, m.snap, m.inv, m.ahead)
	if next.Step == nil || m.state.Paused {
		return plan.Step{}, false, false
	}
	return *next.Step, false, true
}

// asksOwn is the batch that the operator's own command is asked about.
func (m *Machine) asksOwn() []int32 {
	step, _, ok := m.upcoming()
	if ok && len(m.ahead.Own) > 0 {
		return m.ahead.Own
	}
	if !ok || !slices.Contains(step.Before, gates.OwnCommand) || len(m.state.StoppedByUs()) > 0 {
		return nil
	}
	return m.state.Left(step.Batch)
}

// telling are the brokers that must say what they run with: those of the open or
// the next step of a plan under way, where a gate of it compares that, and of
// batches that may go before the next.
func (m *Machine) telling() []int32 {
	step, open, ok := m.upcoming()
	if !ok {
		return nil
	}
	if !phases.Compares(step) && !(open && slices.Contains(step.Done, gates.SettingsPlanned)) {
		return nil
	}
	batch := m.state.Left(step.Batch)
	if !open {
		batch = append(batch, m.ahead.Asks...)
	}
	return batch
}

// askSettings are those of them whose answer is missing or about to be too old.
// Each answer is hundreds of settings, and a batch can be a rack: four times a
// second would be too much. One that does not answer at all is not asked.
func (m *Machine) askSettings() []int32 {
	now, half := m.deps.Now(), m.cfg.Gates.MaxFactAge/2
	return slices.DeleteFunc(slices.Clone(m.telling()), func(id int32) bool {
		f := m.snap.Settings[id]
		isNew := f.Known() && now.Sub(f.Begun()) < half && !f.Begun().Before(m.state.Run.LastEffect)
		return isNew || !m.snap.API[id].Known()
	})
}

// keepSettings takes the answers of earlier rounds into a new snapshot, with
// their time, for brokers that were not asked again.
func (m *Machine) keepSettings(s *facts.Snapshot) {
	kept := map[int32]facts.Fact[[]facts.Setting]{}
	for _, id := range m.telling() {
		if f, old := s.Settings[id], m.snap.Settings[id]; f.Begun().IsZero() && !old.Begun().IsZero() {
			kept[id] = old
		}
	}
	for id, f := range s.Settings {
		kept[id] = f
	}
	s.Settings = kept
}
