package status

import (
	"slices"
	"time"

	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// eta estimates the remaining time of the running or offered plan in seconds. It returns nil if any
// remaining step has no estimate.
func eta(in Input) *float64 {
	if in.State.Run == nil {
		return offeredSeconds(in.Offer)
	}
	total, pace := 0.0, medianRestartSeconds(in.State)
	for _, st := range undone(in.State) {
		sec := st.Expected
		if st.Kind == plan.Roll && pace != nil {
			sec = pace
		}
		if st.Kind == plan.SoakEnd {
			rest := max(in.Clock.Target(in.State.Run.Plan)-in.Clock.Elapsed, 0).Seconds()
			sec = &rest
		}
		if st.Kind == plan.SoakBegin {
			zero := 0.0
			sec = &zero
		}
		if sec == nil {
			return nil
		}
		spent := 0.0
		if st.ID == in.State.Run.Open && st.Kind != plan.SoakEnd {
			spent = in.Now.Sub(in.State.Run.OpenedAt).Seconds()
		}
		total += max(*sec-spent, 0) / float64(expectedBatch(in.State.Run, st))
	}
	total += catchUpTime(in).Seconds()
	return &total
}

func offeredSeconds(offer *plan.Plan) *float64 {
	if offer == nil {
		return nil
	}
	if total, waits := offer.Duration(); len(waits) == 0 {
		return new(total.Seconds())
	}
	return nil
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
	if s.Run == nil {
		return nil
	}
	done := 0
	for _, step := range s.Run.Plan.Steps {
		if step.Kind == plan.Roll && !s.Run.Done[step.ID].IsZero() {
			done++
		}
	}
	all := s.Took[plan.Roll]
	took := slices.Sorted(slices.Values(all[max(len(all)-done, 0):]))
	if len(took) < minPaceSamples {
		return nil
	}
	return new(took[len(took)/2].Seconds())
}
