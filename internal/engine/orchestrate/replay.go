package orchestrate

import (
	"encoding/json"

	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/schema"
	"migrator/internal/phases"
	"migrator/internal/phases/record"
)

// checkpointEvery is the number of entries between checkpoints. It bounds the replay at startup,
// regardless of the age of the migration.
const checkpointEvery = 100

// StateOf replays a journal and returns the resulting state.
func StateOf(j Journal) (record.State, error) { return replayFrom(loadCheckpoint(j), j) }

// loadCheckpoint returns the stored state, or the initial state if there is no valid checkpoint.
func loadCheckpoint(j Journal) record.State {
	var state record.State
	if seq, data := j.Checkpoint(); seq == 0 || json.Unmarshal(data, &state) != nil || state.Seq != seq {
		return record.New()
	}
	return state
}

func replayFrom(state record.State, j Journal) (record.State, error) {
	err := j.Each(state.Seq, func(e journal.Entry) (err error) {
		state, err = replay(state, e)
		return err
	})
	return state, err
}

// restore replays the journal, starting from the checkpoint if there is one.
func (j *recorder) restore() (err error) {
	stored := loadCheckpoint(j.deps.Journal)
	j.checkpointSeq = stored.Seq
	if j.state, err = replayFrom(stored, j.deps.Journal); err != nil {
		return err
	}
	j.excludeLostNodes()
	if j.state.Soak != nil {
		j.clock = phases.Clock{Soak: *j.state.Soak}
	}
	j.checkpoint()
	return nil
}

// replay returns the state after a stored entry. It does not modify s.
func replay(s record.State, e journal.Entry) (record.State, error) {
	event, err := schema.Decode(e)
	if err != nil {
		return s, err
	}
	return record.Apply(s, event)
}

// checkpoint stores the state periodically. A failure loses nothing, because the next startup
// replays more entries.
func (j *recorder) checkpoint() {
	if j.state.Seq < j.checkpointSeq+checkpointEvery {
		return
	}
	j.checkpointSeq = j.state.Seq
	data, err := json.Marshal(j.state)
	if err == nil {
		err = j.deps.Journal.SaveCheckpoint(j.state.Seq, data)
	}
	if err != nil {
		j.deps.Log.Warn("cannot save the state snapshot; the next start will take longer", "cluster", j.cfg.Name, "error", err.Error())
	}
}
