package readiness

import (
	"errors"
	"testing"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight"
)

func TestEstimate_FollowsWavesAndWindows(t *testing.T) {
	const hour = 3600
	midnight := time.Date(2027, 1, 11, 0, 0, 0, 0, time.UTC)
	left := preflight.Report{Remaining: planner.Route{Legs: []planner.Leg{{Plan: "hybrid", Seconds: 2 * hour}, {Plan: "dual-write", Seconds: hour, WaitSeconds: 10 * hour}}}}
	daily := func(from, to int, waits bool) *config.Windows {
		return &config.Windows{Waits: waits, Calendar: calendar.Calendar{Zone: time.UTC, Weekly: []calendar.Hours{{Days: []time.Weekday{0, 1, 2, 3, 4, 5, 6}, From: 60 * from, To: 60 * to}}}}
	}
	for name, c := range map[string]struct {
		migration config.Migration
		hours     float64 // 0: unknown
	}{
		"alone":                    {config.Migration{}, 13},
		"after another's soak":     {config.Migration{After: []string{"staging"}}, 24},
		"after an unknown cluster": {config.Migration{After: []string{"dark"}}, 0},
		"one plan in each window":  {config.Migration{Windows: daily(20, 22, false)}, 24 + 21 + 10},
		"spread over windows":      {config.Migration{Windows: daily(20, 21, true)}, 48 + 21 + 10},
		"no window is long enough": {config.Migration{Windows: daily(20, 21, false)}, 0},
	} {
		report := Of([]Result{{Migration: config.Migration{Name: "staging"}, Report: left}, {Migration: config.Migration{Name: "dark"}, Err: errors.New("timeout")}, {Migration: c.migration, Report: left}}, midnight)
		hours := 0.0
		if end := report.Clusters[2].Estimate.EarliestFinish; end != nil {
			hours = end.Sub(midnight).Hours()
		}
		if hours != c.hours || report.EarliestFinish != nil {
			t.Errorf("%s: %g hours, want %g; the fleet ends at %v", name, hours, c.hours, report.EarliestFinish)
		}
	}
}

func TestEstimate_DeductsFinishedRestartsAndSoakTime(t *testing.T) {
	legs := []planner.Leg{{Plan: "load", Brokers: 2, Seconds: 100, WaitSeconds: 50}}
	deductProgress(legs, status.Status{Nodes: []status.Node{{ID: 1, Role: cluster.Broker}}, Soak: &status.Soak{Phase: cluster.Load, ElapsedSeconds: 20},
		Plan: &status.Plan{Name: "load", Running: true, Steps: []status.StepView{{Step: plan.Step{Kind: plan.Roll, Batch: []int32{1}}, State: "done"}, {}}}})
	if want := (planner.Leg{Plan: "load", Brokers: 1, Seconds: 50, WaitSeconds: 30}); legs[0] != want {
		t.Errorf("%+v", legs[0])
	}
}
