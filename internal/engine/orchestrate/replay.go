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

// StateOf returns what a journal folds into.
func StateOf(j Journal) (record.State, error) { return foldFrom(checkpointOf(j), j) }

// checkpointOf returns the stored state, or the initial one if there is none.
func checkpointOf(j Journal) record.State {
	var state record.State
	if seq, kept := j.Checkpoint(); seq == 0 || json.Unmarshal(kept, &state) != nil || state.Seq != seq {
		return record.New()
	}
	return state
}

func foldFrom(state record.State, j Journal) (record.State, error) {
	err := j.Each(state.Seq, func(e journal.Entry) (err error) {
		state, err = replay(state, e)
		return err
	})
	return state, err
}

// restore folds the journal, from the stored state on where there is one.
func (j *recorder) restore() (err error) {
	stored := checkpointOf(j.deps.Journal)
	j.stored = stored.Seq
	if j.state, err = foldFrom(stored, j.deps.Journal); err != nil {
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
