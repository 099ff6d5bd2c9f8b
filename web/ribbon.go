package web

import (
	"fmt"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
)

// ribbon returns the progress indicator, which lists every plan in order with its state.
func ribbon(s status.Status) []Stop {
	if len(s.Journey) > 0 {
		return upgradeRibbon(s)
	}
	current := -1
	switch {
	case s.Plan != nil && s.Plan.Suspends != "" && !s.Story.Back:
		current = s.Plan.Suspends.Index()
	case s.Plan != nil && !s.Plan.Revert && !s.Story.Back:
		current = s.Plan.Phase.Index()
	case s.Phase != nil:
		current = s.Phase.Index()
		if s.PhaseComplete {
			current++
		}
	}
	var out []Stop
	for i, p := range cluster.Phases() {
		mark := "ahead"
		switch {
		case i < current || s.RunStatus == status.Finished:
			mark = "done"
		case i == current:
			mark = "here"
		}
		out = append(out, newStop(s, string(p), mark))
	}
	return out
}

// upgradeRibbon returns the progress indicator for a migration that includes Kafka upgrades.
func upgradeRibbon(s status.Status) []Stop {
	return lists.Map(s.Journey, func(leg status.Leg) Stop { return newStop(s, leg.Plan, leg.State) })
}

func newStop(s status.Status, name, mark string) Stop {
	row, _ := catalog.Named(name)
	stop := Stop{Name: catalog.Title(name), Summary: catalog.Summary(name), Mark: mark, Wall: row.Confirm}
	switch p, soak := s.Story.Progress, s.Soak; {
	case mark == "done":
		stop.Percent = 100
	case mark == "skipped":
		stop.Detail = "skipped"
	case mark != "here":
	case s.Story.Back:
		stop.Detail = "reverting"
	case s.Plan != nil && s.Plan.Suspends != "": // the progress belongs to the single-broker plan
		stop.Detail = "after " + s.Plan.Name
	case p != nil && p.Of > 0:
		stop.Percent, stop.Detail = 100*p.Done/p.Of, fmt.Sprintf("%d / %d", p.Done, p.Of)
	case soak != nil && string(soak.Phase) == name && soak.RequiredSeconds > 0:
		stop.Percent = int(min(100*soak.ElapsedSeconds/soak.RequiredSeconds, 100))
		stop.Detail = status.Lasting(soak.ElapsedSeconds) + " of " + status.Lasting(soak.RequiredSeconds)
		if soak.PausedBecause != nil {
			stop.Detail += ", paused"
		}
	case s.Plan == nil && name == phaseOf(s):
		stop.Detail = "checking"
	case s.Plan == nil || !s.Plan.Running:
		stop.Detail = "next"
	case s.Blocked != nil:
		stop.Detail = "blocked"
	default:
		stop.Detail = "running"
	}
	return stop
}
