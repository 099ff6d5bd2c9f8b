package web

import (
	"fmt"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
)

// Failover compares the drills with a controller failover in ZooKeeper mode.
type Failover struct {
	Verdict string
	Bars    []Bar
	Limit   string // empty if there is no limit
	LimitAt string // the position of the limit on the bars
	Compare string
}

// Bar is one failover.
type Bar struct{ What, Width, Took, Verdict, When, Why string }

func newFailover(d *status.Drill, limit *float64) Failover {
	if d == nil {
		return Failover{}
	}
	out := Failover{Verdict: d.Verdict}
	longest := 1.0
	if limit != nil {
		longest = *limit * 1.05 // keeps the limit line visible
	}
	for _, run := range d.Runs {
		longest = max(longest, unavailableMillis(run))
	}
	if limit != nil {
		out.Limit, out.LimitAt = formatMillis(*limit), percent(*limit/longest)
	}
	var baseline, slowest float64
	allCompleted := true
	for _, run := range d.Runs {
		out.Bars = append(out.Bars, newBar(run, longest))
		if run.Baseline {
			baseline = max(baseline, unavailableMillis(run))
			continue
		}
		slowest, allCompleted = max(slowest, unavailableMillis(run)), allCompleted && run.UnavailableMS != nil
	}
	if baseline > 0 && slowest > 0 && allCompleted {
		out.Compare = fmt.Sprintf("Metadata writes were unavailable for at most %s. Before the migration, a ZooKeeper-mode failover took %s.", formatMillis(slowest), formatMillis(baseline))
	}
	return out
}

// unavailableMillis returns the duration of a drill's outage, or zero if its end was not observed.
func unavailableMillis(d facts.Drill) float64 {
	if d.UnavailableMS == nil {
		return 0
	}
	return float64(*d.UnavailableMS)
}

func newBar(d facts.Drill, longest float64) Bar {
	out := Bar{What: d.Kind + " drill of controller " + fmt.Sprint(d.Node), Width: percent(unavailableMillis(d) / longest), Took: "did not complete", Verdict: "✗ fail", Why: d.Why}
	if d.Passed {
		out.Verdict = "✓ pass"
	}
	if d.Baseline {
		out.What, out.Verdict = fmt.Sprintf("ZooKeeper-mode failover from broker %d", d.Node), "baseline"
	}
	if d.UnavailableMS != nil {
		out.Took = formatMillis(unavailableMillis(d))
	}
	if !d.At.IsZero() {
		out.When = formatTimestamp(d.At)
	}
	return out
}
