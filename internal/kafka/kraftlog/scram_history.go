package kraftlog

import (
	"errors"
	"maps"
	"time"

	"migrator/internal/kafka/cluster"
)

// ScramHistory has the last record of every SCRAM credential, including deleted ones.
type ScramHistory struct {
	Last map[UserCredential]ScramWrite
	// Incomplete is set if the records before the snapshot exist, but cannot be read.
	Incomplete bool
	// Partial is set unless the records were read from the beginning of the log.
	Partial bool
}

// ScramWrite is one record. It is zero for a credential that is older than all records that were read.
type ScramWrite struct {
	Offset  int64
	At      time.Time
	Deleted bool
}

func (s *state) noteCredential(credential UserCredential, rec record) {
	if !s.ownsScram {
		last := make(map[UserCredential]ScramWrite, len(s.scram.Last))
		maps.Copy(last, s.scram.Last)
		s.scram.Last, s.ownsScram = last, true
	}
	s.scram.Last[credential] = ScramWrite{Offset: rec.offset, At: time.UnixMilli(rec.millis), Deleted: rec.kind == typeRemoveUserScram}
}

// scramLookback is a day of an idle log. In a busy log, it is about the size at which nodes write a snapshot.
const scramLookback = 200_000

// offsetRange includes from, and excludes to.
type offsetRange struct{ from, to int64 }

// beginHistory follows a snapshot. That has no deletions, but a node with an older one still replays them.
func (f *Fold) beginHistory() {
	for credential := range f.state.scram.Last {
		f.state.scram.Last[credential] = ScramWrite{}
	}
	mayHideTokens := f.state.migration == cluster.StateMigration // ZooKeeper-mode brokers must learn of revoked ones
	if f.state.scram.Partial = f.next > 1; len(f.state.scram.Last) > 0 || mayHideTokens {
		f.history = offsetRange{f.next - scramLookback, f.next}
	}
}

// NextHistory returns the offset to fetch for ApplyHistory, if the ScramHistory needs more records.
func (f *Fold) NextHistory(logStart int64) (offset int64, needed bool) {
	f.history.from = max(f.history.from, logStart+1) // Kafka answers a fetch of the first offset with the snapshot
	return f.history.from, f.history.from < f.history.to
}

// ApplyHistory adds records from before the snapshot to the ScramHistory. Unreadable ones only
// make it incomplete, because the rest of the image does not depend on them.
func (f *Fold) ApplyHistory(b []byte) {
	from := f.history.from
	f.image = nil
	f.state.scram.Partial = f.state.scram.Partial && from > 1
	if err := f.readHistory(b); err != nil && !errors.Is(err, errTorn) || f.history.from == from {
		f.state.scram.Incomplete, f.history = true, offsetRange{}
	}
}

func (f *Fold) readHistory(b []byte) error {
	var entries []entry
	for len(b) > 0 && f.history.from < f.history.to {
		batch, rest, err := nextBatch(b)
		if err != nil {
			return err
		}
		if entries, err = batch.entriesInto(entries); err != nil {
			return err
		}
		for _, e := range entries {
			if err := f.state.recallCredential(e); err != nil {
				return err
			}
		}
		b, f.history.from = rest, max(f.history.from, batch.base+int64(batch.count))
	}
	return nil
}

func (s *state) recallCredential(e entry) error {
	if e.control {
		return nil
	}
	rec, err := decodeFrame(e)
	if err == nil && rec.kind == typeRemoveDelegationToken {
		return s.recallTokenRemoval(rec)
	}
	if err != nil || rec.kind != typeUserScramCredential && rec.kind != typeRemoveUserScram {
		return err
	}
	credential, _, err := decodeCredential(rec)
	if err == nil && rec.offset > s.scram.Last[credential].Offset {
		s.noteCredential(credential, rec)
	}
	return err
}
