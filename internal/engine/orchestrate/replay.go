package orchestrate

import (
	"encoding/json"
	"fmt"

	"migrator/internal/datadir/journal"
	"migrator/internal/phases"
	"migrator/internal/phases/record"
)

// checkpointEvery is the number of entries after which the state is stored anew: a
// start folds hardly more than these, however old the migration is.
const checkpointEvery = 100

// restore folds the journal, from the stored state on where there is one.
func (j *recorder) restore() error {
	if seq, kept := j.deps.Journal.Checkpoint(); seq > 0 {
		var state record.State
		if err := json.Unmarshal(kept, &state); err == nil && state.Seq == seq {
			j.state, j.stored = state, seq
		} // else the entries tell everything
	}
	err := j.deps.Journal.Each(j.state.Seq, func(e journal.Entry) (err error) {
		j.state, err = replay(j.state, e)
		return err
	})
	if err != nil {
		return err
	}
	j.leaveOut()
	if j.state.Soak != nil {
		j.clock = phases.Clock{Soak: *j.state.Soak}
	}
	j.checkpoint()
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

// checkpoint stores the state now and then. Without it nothing is lost: the next
// start folds more entries.
func (j *recorder) checkpoint() {
	if j.state.Seq < j.stored+checkpointEvery {
		return
	}
	j.stored = j.state.Seq
	data, err := json.Marshal(j.state)
	if err == nil {
		err = j.deps.Journal.SaveCheckpoint(j.state.Seq, data)
	}
	if err != nil {
		j.deps.Log.Warn("cannot save the state snapshot; the next start will take longer", "cluster", j.cfg.Name, "error", err.Error())
	}
}
