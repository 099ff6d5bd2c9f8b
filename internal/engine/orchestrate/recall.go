package orchestrate

import (
	"encoding/json"
	"fmt"

	"migrator/internal/datadir/journal"
	"migrator/internal/phases/record"
)

// storeAfter is the number of entries after which the state is stored anew: a
// start folds hardly more than these, however old the migration is.
const storeAfter = 100

// recall folds the journal, from the stored state on where there is one.
func (m *Machine) recall() error {
	if seq, kept := m.deps.Journal.Kept(); seq > 0 {
		var state record.State
		if err := json.Unmarshal(kept, &state); err == nil && state.Seq == seq {
			m.state, m.stored = state, seq
		} // else the entries tell everything
	}
	err := m.deps.Journal.Each(m.state.Seq, func(e journal.Entry) (err error) {
		m.state, err = replay(m.state, e)
		return err
	})
	if err != nil {
		return err
	}
	m.storeState()
	return nil
}

// replay returns the state after a stored entry. It does not modify s.
func replay(s record.State, e journal.Entry) (record.State, error) {
	event, err := decode(e)
	if err != nil {
		return s, err
	}
	return record.Apply(s, event)
}

func decode(e journal.Entry) (record.Event, error) {
	ev := record.Event{Seq: e.Seq, Time: e.Time, Attempt: e.Attempt, Actor: e.Actor, Kind: record.Kind(e.Kind)}
	if len(e.Body) == 0 {
		return ev, nil
	}
	if err := json.Unmarshal(e.Body, &ev.Body); err != nil {
		return ev, fmt.Errorf("journal entry %d (%s): %w", e.Seq, e.Kind, err)
	}
	return ev, nil
}

// storeState stores the state now and then. Without it nothing is lost: the next
// start folds more entries.
func (m *Machine) storeState() {
	if m.state.Seq < m.stored+storeAfter {
		return
	}
	m.stored = m.state.Seq
	data, err := json.Marshal(m.state)
	if err == nil {
		err = m.deps.Journal.Keep(m.state.Seq, data)
	}
	if err != nil {
		m.deps.Log.Warn("the state was not stored beside the journal: the next start takes longer", "cluster", m.cfg.Name, "error", err.Error())
	}
}
