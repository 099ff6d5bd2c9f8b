package status

import (
	"cmp"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// eta estimates the remaining time of the running or offered plan in seconds. It is nil if that is
// unknown: a step has no estimate, the plan has overrun it, or the plan is not making progress.
func eta(in *Input, stalled bool) (seconds *float64, overdue bool) {
	run := in.State.Run
	if run == nil {
		return offeredSeconds(in.Offer), false
	}
	total, overrun, pace, measured := 0.0, 0.0, medianRestartSeconds(in.State), measuredRestart(in.State)
	for _, st := range lists.Filter(run.Plan.Steps, func(st plan.Step) bool { return run.Done[st.ID].IsZero() }) {
		expected := st.Expected
		switch st.Kind {
		case plan.SoakBegin:
			continue
		case plan.SoakEnd:
			total += max(in.Clock.Target(run.Plan)-in.Clock.Elapsed, 0).Seconds()
			continue
		case plan.Roll:
			expected = cmp.Or(pace, expected, measured)
		default:
		}
		if expected == nil {
			return nil, false
		}
		left := *expected
		if st.ID == run.Open && !in.held {
			left -= in.Now.Sub(phases.Latest(run.OpenedAt, run.ResumedAt)).Seconds()
		}
		total, overrun = total+max(left, 0)/float64(expectedBatch(run, st)), max(overrun, -left)
	}
	// A short overrun hardly changes the estimate of a long plan, and a shrinking backlog has its own.
	backlog := catchUpTime(*in).Seconds()
	overdue = backlog == 0 && (overrun > total || stepIsSlow(in))
	return pointerIf(total+backlog, !overdue && !stalled), overdue
}

// TimeLeft describes the estimate of the running or offered plan. It is empty if there is nothing to say.
func (s Status) TimeLeft() string {
	if s.ETASeconds == nil {
		return textIf(s.Overdue, "longer than estimated, time left unknown")
	}
	return textIf(*s.ETASeconds >= 1, "about "+humanize.Span(Seconds(*s.ETASeconds))+" left")
}

func offeredSeconds(offer *plan.Plan) *float64 {
	if offer == nil {
		return nil
	}
	total, waits := offer.Duration()
	return pointerIf(total.Seconds(), len(waits) == 0)
}

// expectedBatch returns how many steps are expected to run concurrently, including this one. Once
// the batch limit stops growing, it caps the forecast.
func expectedBatch(run *record.Run, step plan.Step) int {
	size := max(step.ExpectedBatch, 1)
	switch {
	case size == 1:
	case step.ID == run.Open:
		return 1
	case run.LastLoad(step.Mode).Why != "":
		return min(size, run.LastLoad(step.Mode).Limit)
	}
	return size
}

// catchUpTime estimates the time to clear the replication backlog at the current rate. It returns 0
// unless the backlog is shrinking.
func catchUpTime(in Input) time.Duration {
	c, _ := in.Snapshot.CatchUp.Get()
	if c.BytesPerSecond == nil || *c.BytesPerSecond < 1 {
		return 0
	}
	const overflow = 1e9 // seconds
	return time.Duration(min(float64(c.BytesLeft) / *c.BytesPerSecond, overflow)) * time.Second
}

// minPaceSamples keeps the first batch, which is a single node in a rack-by-rack restart, from
// determining the median.
const minPaceSamples = 3

// medianRestartSeconds returns the median duration of the running plan's restarts so far. It
// replaces the plan's estimate, which comes from other plans or from a small cluster.
func medianRestartSeconds(s record.State) *float64 {
	done := lists.Count(s.Run.Plan.Steps, func(step plan.Step) bool { return step.Kind == plan.Roll && !s.Run.Done[step.ID].IsZero() })
	all := s.Took[plan.Roll]
	took := all[max(len(all)-done, 0):]
	return pointerIf(lists.Median(took).Seconds(), len(took) >= minPaceSamples)
}

// measuredRestart stands in for an estimate that was unknown at the approval.
func measuredRestart(s record.State) *float64 {
	return pointerIf(lists.Median(s.Took[plan.Roll]).Seconds(), len(s.Took[plan.Roll]) > 0)
}
