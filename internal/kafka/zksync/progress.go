package zksync

import (
	"cmp"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// Noticeable is the duration from which a sync is worth an operator's attention.
const Noticeable = 10 * time.Second

// One round trip on a busy ZooKeeper must not postpone an alert for long.
const minSilence, maxSilence = 30 * time.Second, 10 * time.Minute

// Limits are the thresholds that distinguish a slow sync from a stalled one.
type Limits struct {
	Silence time.Duration // without a write
	// Writes beyond this number are no progress: Kafka repeats a failing sync forever.
	Writes int
}

// Limits leaves time for Kafka's reads, which cannot be observed. A configured timeout replaces that time.
func (c Cost) Limits(timeout time.Duration, image kraftlog.Image) Limits {
	silence := min(minSilence+(4*c.reading()).Truncate(time.Second), maxSilence)
	if c == (Cost{}) { // the cluster may have any size
		silence = maxSilence
	}
	// The metadata log also has what could not be counted in ZooKeeper, or is missing there.
	entities := 2*len(image.Topics) + len(image.Tokens) + len(image.Carried)
	return Limits{Silence: cmp.Or(timeout, silence), Writes: 2*max(c.Writes(), entities) + 100}
}

// Pending reports that the active controller has claimed /migration, and has not recorded an offset
// since that claim or since the metadata migration.
func Pending(m facts.MigrationZnode, log facts.Log) bool {
	if m.Offset == nil || m.ControllerEpoch == nil || *m.ControllerEpoch != log.Epoch {
		return false
	}
	if m.OffsetEpoch != nil && *m.OffsetEpoch < log.Epoch {
		return true
	}
	for _, b := range log.Image.Brokers {
		if !b.MigratingZK { // the first sync is over, and StateOffset may be that of a recent snapshot
			return false
		}
	}
	// The migration ends with the state record and the end of its transaction.
	return log.Image.StateOffset > 0 && *m.Offset <= log.Image.StateOffset+1
}

// Progress follows one sync by the version of /migration, which each of its writes increments.
type Progress struct {
	Begun, Moved time.Time // the first observation, and the last that showed progress
	Writes       int       // since Begun
	Version      int32     // at Begun
}

// See adds an observation.
func (p Progress) See(version int32, at time.Time, l Limits) Progress {
	if p.Begun.IsZero() {
		return Progress{Begun: at, Moved: at, Version: version}
	}
	if writes := min(int(version-p.Version), l.Writes); writes > p.Writes {
		p.Writes, p.Moved = writes, at
	}
	return p
}

// Deadline is when the sync is stalled, unless it makes progress.
func (p Progress) Deadline(l Limits) time.Time { return p.Moved.Add(l.Silence) }
