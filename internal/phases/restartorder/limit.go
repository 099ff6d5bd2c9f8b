package restartorder

import (
	"cmp"
	"fmt"
	"time"

	"migrator/internal/phases/record"
)

// signal is near its baseline up to factor times the baseline, plus a slack for the noise of small values.
type signal struct {
	name            string
	value, baseline time.Duration
	factor          float64
	slack           time.Duration
}

// signals compares latency with that before the first batch, and the rest with the batches of a single broker.
func signals(earlier []record.BatchLoad, l record.BatchLoad) []signal {
	var idle time.Duration
	var stalls, catchUps []time.Duration
	for _, b := range append(earlier, l) {
		if idle = cmp.Or(idle, b.IdleLatency); b.Size == 1 && b.CatchUp > 0 && b.Stall > 0 {
			stalls, catchUps = append(stalls, b.Stall), append(catchUps, b.CatchUp)
		}
	}
	return []signal{
		{"produce latency", l.Latency, idle, 2, 50 * time.Millisecond},
		{"longest produce wait", l.Stall, quantile(stalls, 0.5), 1.5, 2 * time.Second},
		{"catch-up time", l.CatchUp, quantile(catchUps, 0.5), 1.5, 10 * time.Second},
	}
}

// nextLimit doubles the batch size only if every signal is known and near its baseline.
func nextLimit(run *record.Run, l record.BatchLoad, maxBatch int) (limit int, why string) {
	half := max(l.Size/2, 1)
	if !run.ResumedAt.IsZero() {
		return half, "the last batch was blocked or retried"
	}
	for _, a := range run.Actions {
		if a.Failures > 0 {
			return half, "the election of preferred leaders after the last batch failed"
		}
	}
	for _, s := range signals(run.LoadsOf(l.Mode), l) {
		switch {
		case s.value == 0 || s.baseline == 0:
			why = fmt.Sprintf("the %s of the last batch was not measured", s.name)
		case s.value > time.Duration(s.factor*float64(s.baseline))+s.slack:
			return half, fmt.Sprintf("the %s of the last batch was %s, and its baseline is %s", s.name, s.value.Round(time.Millisecond), s.baseline.Round(time.Millisecond))
		}
	}
	if limit = run.LastLoad(l.Mode).Limit; why != "" {
		return limit, why
	}
	return doubled(limit, l.Size, maxBatch), ""
}

// doubled counts only the size that a batch really had. A small one, as at the end of a rack, does not lower the limit.
func doubled(limit, size, maxBatch int) int { return min(max(limit, 2*size), maxBatch) }
