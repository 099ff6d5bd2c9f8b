// Package schedule decides whether the time allows a plan or a step to start. Pure.
package schedule

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/phases/plan"
)

// Reason is the kind of a hold.
type Reason string

// The reasons. Those after Window concern other clusters.
const (
	Configuration Reason = "configuration" // migrations.yaml has a change that the service has not applied
	Time          Reason = "time"
	Window        Reason = "window"
	Wave          Reason = "wave"
	Limit         Reason = "limit"
	Host          Reason = "host"
	Ensemble      Reason = "ensemble"
)

// Hold is why something that is approved, and whose gates pass, does not start.
type Hold struct {
	Reason Reason     `json:"reason"`
	Why    string     `json:"why"`
	Until  *time.Time `json:"until"` // null if that is not known
	// Clusters are the other migrations that it waits for.
	Clusters []string `json:"clusters,omitempty"`
}

// Grace is how long after a chosen time a plan may still start. The operator who chose it may have left.
const Grace = time.Hour

// Estimate is how long a plan works on the cluster. Waiting, as in a soak, does not count.
func Estimate(steps ...plan.Step) time.Duration {
	var seconds float64
	for _, s := range steps {
		if !s.Kind.Soaks() && !s.Untimed() {
			seconds += s.Share()
		}
	}
	return time.Duration(seconds * float64(time.Second)).Round(time.Second)
}

// duration is how long one step takes, even if it shares that time with others.
func duration(s plan.Step) time.Duration {
	s.ExpectedBatch = 0
	return Estimate(s)
}

// For returns the windows that apply to a plan. One with restarts of unknown duration never overruns.
func For(w *config.Windows, p plan.Plan) *config.Windows {
	if _, waits := p.Duration(); w == nil || !slices.Contains(waits, plan.Roll) {
		return w
	}
	strict := *w
	strict.Waits = true
	return &strict
}

// First returns the window in which a plan starts if nothing else holds it. With `overrun: wait`,
// a plan that fits into no window starts in any and spreads over several.
func First(w *config.Windows, p plan.Plan, from time.Time) (calendar.Window, error) {
	need := Estimate(p.Steps...)
	window, ok := w.Next(from, need)
	if !ok && For(w, p).Waits {
		need = 0
		for _, s := range p.Steps {
			need = max(need, duration(s))
		}
		window, ok = w.Next(from, need)
	}
	if !ok {
		return window, fmt.Errorf("no change window in the next %d days has the estimated %s: lengthen one in windows.open, or set windows.overrun: wait", calendar.Horizon, need)
	}
	return window, nil
}

// OfPlan holds a forward plan until notBefore, which may be zero, and until its window.
func OfPlan(w *config.Windows, p plan.Plan, notBefore, now time.Time) *Hold {
	from := now
	if notBefore.After(now) {
		from = notBefore
	}
	if w != nil {
		window, err := First(w, p, from)
		if err != nil {
			return &Hold{Reason: Window, Why: err.Error()}
		}
		if window.Start.After(from) {
			return waitFor(window)
		}
	}
	if from.After(now) {
		return &Hold{Reason: Time, Why: "it is scheduled for " + Clock(from), Until: &from}
	}
	return nil
}

// OfStep holds a drill, and with `overrun: wait` any restart, that does not fit into the present window.
func OfStep(w *config.Windows, step plan.Step, now time.Time) *Hold {
	if w == nil || step.Kind != plan.DrillStep && !(w.Waits && step.AffectsClients()) {
		return nil
	}
	window, ok := w.Next(now, duration(step))
	if !ok { // a step cannot be split
		window, ok = w.Next(now, 0)
	}
	switch {
	case !ok:
		return &Hold{Reason: Window, Why: fmt.Sprintf("no change window opens in the next %d days", calendar.Horizon)}
	case window.Start.After(now):
		return waitFor(window)
	}
	return nil
}

func waitFor(window calendar.Window) *Hold {
	return &Hold{Reason: Window, Why: "the next change window that is long enough opens on " + Clock(window.Start), Until: &window.Start}
}

// Clock formats a time in UTC, like every other time in a status or on a page.
func Clock(t time.Time) string { return t.UTC().Format("Mon 2006-01-02 15:04 UTC") }

// Describe explains to an approver when a plan would start, and what happens if it overruns. It is
// empty without windows, and for a revert.
func Describe(w *config.Windows, p plan.Plan, now time.Time) string {
	if w == nil || p.Revert {
		return ""
	}
	window, err := First(w, p, now)
	if err != nil {
		return "This plan cannot start: " + err.Error() + "."
	}
	text := "It starts in the change window that opens on " + Clock(window.Start)
	if !window.Start.After(now) {
		text = "It can start now, in the present change window"
	}
	if window.End.Sub(now) < (calendar.Horizon-2)*24*time.Hour {
		text += " (until " + Clock(window.End) + ")"
	}
	if For(w, p).Waits {
		return text + ". If the window ends first, the present batch is completed, and the next one waits for the next window."
	}
	return text + ". If it takes longer than estimated, it continues past the end of the window; only drills wait for the next one."
}
