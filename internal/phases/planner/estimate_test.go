package planner

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

func TestEstimate_OfARestartComesFromTheBestSource(t *testing.T) {
	logged := []time.Duration{time.Hour, 55 * time.Second, 40 * time.Second} // one followed a crash
	for name, c := range map[string]struct {
		measured              []float64
		configured, rehearsed time.Duration
		logged                []time.Duration
		seconds               float64
	}{
		"unknown":    {},
		"rehearsed":  {rehearsed: 30 * time.Second, seconds: 30},
		"logged":     {rehearsed: 30 * time.Second, logged: logged, seconds: 60},
		"configured": {configured: 4 * time.Minute, logged: logged, seconds: 240},
		"measured":   {configured: 4 * time.Minute, measured: []float64{60, 80}, seconds: 70},
	} {
		m := config.Migration{Roll: config.Roll{RestartTime: c.configured},
			Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}}
		b := Builder{In: Inputs{Took: map[plan.StepKind][]float64{plan.Roll: c.measured}, Rehearsed: c.rehearsed, Migration: m}}
		b.In.Snapshot.Restarts = facts.Known(c.logged, "", time.Time{})
		b.Add(plan.Step{Kind: plan.Roll, Batch: []int32{1}})
		if step := b.Steps[0]; step.Share() != c.seconds || (step.Expected == nil) != (c.seconds == 0) {
			t.Errorf("%s: %.0f s", name, step.Share())
		}
	}
}
