package orchestrate

import (
	"slices"
	"time"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// The load budget is 5% of a core on any broker, and 50 ZooKeeper requests a second.
// docs/performance.md has the measurements.
const (
	// eager is the poll interval while a step waits for its gates. A poll is about 14 ZooKeeper requests.
	eager = 500 * time.Millisecond

	// A Metadata response costs its broker up to 2 µs for each partition. Taking turns among
	// the brokers would allow more polls, but a gate would then pass on whichever has the oldest cache.
	pollGapPerPartition = 80 * time.Microsecond

	// Each ZooKeeper-mode broker sends ZooKeeper nine requests for each config change.
	writeGapPerBroker = 1250 * time.Millisecond
	restingWriteGap   = 5 * time.Second
)

// pollGap is the shortest time between two polls. Facts stay young enough for the gates.
func (e *evaluator) pollGap() time.Duration {
	return min(time.Duration(e.partitionCount)*pollGapPerPartition, e.cfg.Gates.MaxFactAge*3/5)
}

// canaryPace is how often the canary may write now.
func (e *evaluator) canaryPace() canary.Pace {
	s := e.rec.state
	step, _ := s.OpenStep()
	p := canary.Pace{Resting: s.Run == nil || step.Kind == plan.SoakEnd}
	stats, _ := e.Snapshot.CanaryStats.Get()
	// One write is due at once for a gate, and one measures the time without a controller.
	awaited := slices.Contains(step.Done, gates.MetadataWrite) && stats.MarkerAt.Before(s.Run.OpenedAt) ||
		e.Judgement.Sync.Running() && stats.MarkerAt.Before(e.Judgement.Sync.Begun)
	if s.Phase.Index() < cluster.DualWrite.Index() && !awaited {
		p.Metadata = writeGapPerBroker * time.Duration(len(e.rec.inv.Brokers))
	}
	if p.Resting {
		p.Metadata = max(p.Metadata, restingWriteGap)
	}
	return p
}
