package orchestrate

import (
	"context"
	"slices"
	"time"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// The load budget is 5% of a core on any broker, and 50 ZooKeeper requests a second.
// docs/performance.md has the measurements.
const (
	// eager is the poll interval while a step waits for its gates. A poll is about 14 ZooKeeper requests.
	eager = 500 * time.Millisecond

	// logCheckEvery is how often the server logs of starting brokers are read between two polls.
	logCheckEvery = time.Second

	// Each ZooKeeper-mode broker sends ZooKeeper nine requests for each config change.
	writeGapPerBroker = 1250 * time.Millisecond
	restingWriteGap   = 5 * time.Second
)

func (e *evaluator) pollGap() time.Duration { return e.cfg.Gates.PollGap(e.size.Partitions) }

// spacing holds polls apart. Not even a kick starts one sooner, but a broker that is about to delete records does.
type spacing struct {
	gap     time.Duration
	guarded []int32 // see phases.GuardedStarts
}

func (e *evaluator) spacing() spacing {
	out := spacing{gap: e.pollGap()}
	for _, start := range phases.GuardedStarts(e.rec.state, e.rec.inv) {
		out.guarded = append(out.guarded, *start.Node)
	}
	return out
}

// wait returns when to ask again, and nothing positive if the next poll may begin.
func (s spacing) wait(ctx context.Context, o Observer, lastPoll time.Time) time.Duration {
	due := lastPoll.Add(s.gap)
	if len(s.guarded) > 0 && time.Until(due) > logCheckEvery {
		for _, f := range o.ReadLogs(ctx, s.guarded) {
			if lines, _ := f.Get(); lines.Dropped != "" {
				return 0
			}
		}
	}
	return min(time.Until(due), logCheckEvery) // a start can end meanwhile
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
		p.Metadata += restingWriteGap
	}
	return p
}
