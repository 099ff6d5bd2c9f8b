package readiness

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/schedule"
)

// Estimate covers a cluster's remaining plans.
type Estimate struct {
	BrokerRestarts int     `json:"broker_restarts"`
	WorkSeconds    float64 `json:"work_seconds"`
	WaitSeconds    float64 `json:"wait_seconds"` // soaks and watches
	Guessed        bool    `json:"guessed"`      // the time of a broker's restart is unknown, and missing from WorkSeconds
	// EarliestFinish follows the windows and the waves. It is null if a plan fits into no
	// window, or if an earlier cluster has no estimate.
	EarliestFinish *time.Time `json:"earliest_finish"`
}

// timetable is when each plan of each cluster ends. It omits a cluster whose end is unknown.
type timetable map[string]map[string]time.Time

// estimate needs the clusters in the order of their waves.
func (t timetable) estimate(r Result, now time.Time) *Estimate {
	if r.Err != nil {
		return nil
	}
	m, e := r.Migration, &Estimate{}
	ends, at, known := map[string]time.Time{}, phases.Latest(now, r.notBefore), true
	for _, leg := range r.Report.Remaining.Legs {
		e.BrokerRestarts += leg.Brokers
		e.WorkSeconds += leg.Seconds
		e.WaitSeconds += leg.WaitSeconds
		for _, earlier := range m.After {
			at, known = phases.Latest(at, t[earlier][leg.Plan]), known && t[earlier] != nil
		}
		end, fits := endOfWork(m.Windows, at, time.Duration(leg.Seconds)*time.Second)
		at, known = end.Add(time.Duration(leg.WaitSeconds)*time.Second).UTC(), known && fits
		ends[leg.Plan] = at
	}
	if e.Guessed = e.BrokerRestarts > 0 && r.Report.Remaining.Untimed; known && !e.Guessed {
		t[m.Name], e.EarliestFinish = ends, &at
	}
	return e
}

// deductProgress shortens the running plan by its finished steps and its soak so far.
func deductProgress(legs []planner.Leg, s status.Status) {
	if len(legs) > 0 && s.Soak != nil && string(s.Soak.Phase) == legs[0].Plan {
		legs[0].WaitSeconds = max(legs[0].WaitSeconds-s.Soak.ElapsedSeconds, 0)
	}
	if len(legs) == 0 || s.Plan == nil || !s.Plan.Running || s.Plan.Name != legs[0].Plan {
		return
	}
	leg, perStep := &legs[0], legs[0].Seconds/float64(len(s.Plan.Steps))
	for _, step := range s.Plan.Steps {
		if step.State != "done" {
			continue
		}
		if leg.Seconds = max(leg.Seconds-perStep, 0); step.Kind == plan.Roll {
			brokers := slices.ContainsFunc(s.Nodes, func(n status.Node) bool { return n.Role == cluster.Broker && slices.Contains(step.Batch, n.ID) })
			if brokers {
				leg.Brokers = max(leg.Brokers-len(step.Batch), 0)
			}
		}
	}
}

func endOfWork(w *config.Windows, from time.Time, work time.Duration) (time.Time, bool) {
	if w == nil {
		return from.Add(work), true
	}
	if window, ok := w.Next(from, work); ok {
		return window.Start.Add(work), true
	}
	for window, ok := w.Next(from, 0); ok && w.Waits; window, ok = w.Next(window.End, 0) {
		if work -= window.End.Sub(window.Start); work <= 0 {
			return window.End.Add(work), true
		}
	}
	return from, false
}

func lastFinish(clusters []Cluster) (last *time.Time) {
	for _, c := range clusters {
		if c.Estimate == nil || c.Estimate.EarliestFinish == nil {
			return nil
		}
		if end := c.Estimate.EarliestFinish; c.Estimate.WorkSeconds > 0 && (last == nil || end.After(*last)) {
			last = end
		}
	}
	return last
}

// Duration is the estimate in words.
func (e *Estimate) Duration() string {
	switch {
	case e == nil || e.Guessed:
		return "unknown"
	case e.WorkSeconds == 0:
		return "-"
	case e.WaitSeconds == 0:
		return status.Lasting(e.WorkSeconds)
	}
	return status.Lasting(e.WorkSeconds) + " + " + status.Lasting(e.WaitSeconds) + " waiting"
}

// Finish is EarliestFinish in words.
func (e *Estimate) Finish() string {
	switch {
	case e == nil || e.EarliestFinish == nil:
		return "unknown"
	case e.WorkSeconds == 0:
		return "-"
	}
	return schedule.Clock(*e.EarliestFinish)
}

// Outlook describes the estimated duration of the fleet's migration and its assumptions.
func (r Report) Outlook() []string {
	restarts, work, guessed := 0, 0.0, 0
	var unknown []string
	for _, c := range r.Clusters {
		if c.Estimate == nil || c.Estimate.EarliestFinish == nil {
			unknown = append(unknown, c.Name)
		}
		if e := c.Estimate; e != nil {
			if restarts, work = restarts+e.BrokerRestarts, work+e.WorkSeconds; e.Guessed {
				guessed++
			}
		}
	}
	var out []string
	if work > 0 && guessed == 0 {
		out = append(out, fmt.Sprintf("The remaining plans have %s and about %s of work in total.", humanize.Count(restarts, "broker restart", "broker restarts"), status.Lasting(work)))
	}
	switch {
	case len(unknown) > 0:
		out = append(out, "The finish cannot be estimated for "+humanize.List(unknown, 5)+
			": a cluster could not be checked, the time of a restart is unknown, or a plan fits into no change window.")
	case r.EarliestFinish == nil:
		out = append(out, "No plans remain.")
	default:
		out = append(out, "With soaks, change windows and waves, the earliest finish is "+schedule.Clock(*r.EarliestFinish)+". Fixes, approvals and service.max_rolling add to that.")
	}
	if guessed > 0 {
		out = append(out, "The server logs of "+humanize.Count(guessed, "cluster", "clusters")+
			" do not show how long a broker restart takes. Set roll.restart_time.")
	}
	return out
}
