package restartorder

import (
	"maps"
	"math"
	"slices"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

// maxSamples bounds the memory of a step that is blocked for days.
const maxSamples = 10_000

// Meter measures the open batch of an adaptive rolling restart. The zero Meter has seen nothing,
// so a batch that began before a service restart stays unmeasured.
type Meter struct {
	idle      time.Duration
	latencies []time.Duration
	stall     time.Duration
	behind    map[int32]bool
	catchUp   map[int32]time.Duration
}

// Begin starts the measurement of a step that opens now.
func Begin(snap facts.Snapshot) Meter {
	return Meter{idle: latency(snap), behind: map[int32]bool{}, catchUp: map[int32]time.Duration{}}
}

// See adds a poll.
func (m *Meter) See(s record.State, snap facts.Snapshot) {
	step, _ := s.OpenStep()
	if step.MaxBatch == 0 || m.behind == nil {
		return
	}
	canary, _ := snap.CanaryStats.Get()
	m.stall = max(m.stall, facts.LongestWait(canary.Waits, canary.Stall, s.Run.OpenedAt))
	// Neither a slow hook nor a long warm-up may dilute the time in which the batch is behind.
	if now := latency(snap); now > 0 && len(m.catchUp) < len(m.behind) && len(m.latencies) < maxSamples {
		m.latencies = append(m.latencies, now)
	}
	partitions, known := snap.Partitions().Get()
	if !known {
		return
	}
	behind := map[int32]bool{}
	for i := range partitions {
		for _, id := range partitions[i].OutOfSync() {
			if slices.Contains(step.Batch, id) {
				behind[id], m.behind[id] = true, true
			}
		}
	}
	for _, start := range s.Starts() {
		if id := *start.Node; m.behind[id] && !behind[id] && m.catchUp[id] == 0 {
			m.catchUp[id] = max(snap.Begun.Sub(s.Run.Actions[start.ID].Begun), time.Millisecond)
		}
	}
}

// Load returns the result for the open step, or nil unless that is an adaptive batch.
func (m *Meter) Load(s record.State) *record.BatchLoad {
	step, _ := s.OpenStep()
	if step.MaxBatch == 0 {
		return nil
	}
	l := record.BatchLoad{Mode: step.Mode, Size: len(step.Batch), IdleLatency: m.idle, Latency: quantile(m.latencies, 0.9),
		Stall: m.stall, CatchUp: quantile(slices.Collect(maps.Values(m.catchUp)), 0.5)}
	l.Limit, l.Why = nextLimit(s.Run, l, step.MaxBatch)
	return &l
}

// latency is that of the slower brokers, but not of a single outlier among many.
func latency(snap facts.Snapshot) time.Duration {
	canary, _ := snap.CanaryStats.Get()
	return quantile(slices.Collect(maps.Values(canary.Latency)), 0.9)
}

func quantile(values []time.Duration, q float64) time.Duration {
	if len(values) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(values))[int(math.Ceil(q*float64(len(values))))-1]
}
