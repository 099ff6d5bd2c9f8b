package web

import (
	"fmt"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
)

// Failover sets the drills beside the failover of ZooKeeper's own controller.
type Failover struct {
	Verdict string
	Bars    []Bar
	Limit   string // empty: there is none
	LimitAt string // its place along the bars
	Compare string
}

// Bar is one failover.
type Bar struct{ What, Width, Took, Verdict, When, Why string }

func failover(d *status.Drill, limit *float64) Failover {
	if d == nil {
		return Failover{}
	}
	out := Failover{Verdict: d.Verdict}
	longest := 1.0
	if limit != nil {
		longest = *limit * 1.05 // so that its line can be seen
	}
	for _, run := range d.Runs {
		longest = max(longest, took(run))
	}
	if limit != nil {
		out.Limit, out.LimitAt = formatMillis(*limit), percent(*limit/longest)
	}
	var before, since float64
	ended := true
	for _, run := range d.Runs {
		out.Bars = append(out.Bars, bar(run, longest))
		if run.Baseline {
			before = max(before, took(run))
			continue
		}
		since, ended = max(since, took(run)), ended && run.UnavailableMS != nil
	}
	if before > 0 && since > 0 && ended {
		out.Compare = fmt.Sprintf("Metadata writes were unavailable for at most %s. Before the migration, a ZooKeeper-mode failover took %s.", formatMillis(since), formatMillis(before))
	}
	return out
}

// took is zero where the end was not seen.
func took(d facts.Drill) float64 {
	if d.UnavailableMS == nil {
		return 0
	}
	return float64(*d.UnavailableMS)
}

func bar(d facts.Drill, longest float64) Bar {
	out := Bar{What: d.Kind + " drill of controller " + fmt.Sprint(d.Node), Width: percent(took(d) / longest), Took: "did not complete", Verdict: drill(d).Verdict, Why: d.Why}
	if d.Baseline {
		out.What, out.Verdict = fmt.Sprintf("ZooKeeper-mode failover from broker %d", d.Node), "baseline"
	}
	if d.UnavailableMS != nil {
		out.Took = formatMillis(took(d))
	}
	if !d.At.IsZero() {
		out.When = moment(d.At)
	}
	return out
}
