package planner

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

func TestEstimate_OfARestartIsMeasuredConfiguredOrADeclaredGuess(t *testing.T) {
	for name, c := range map[string]struct {
		configured time.Duration
		measured   []float64
		seconds    float64
		warnings   int
	}{
		"guessed":    {seconds: 10, warnings: 1},
		"configured": {configured: 4 * time.Minute, seconds: 240},
		"measured":   {configured: 4 * time.Minute, measured: []float64{60, 80}, seconds: 70},
	} {
		b := Builder{In: Inputs{Took: map[plan.StepKind][]float64{plan.Roll: c.measured}, Migration: config.Migration{Windows: &config.Windows{},
			Roll: config.Roll{RestartTime: c.configured}, Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}}}}
		for range 2 {
			b.Add(plan.Step{Kind: plan.Roll, Batch: []int32{1}})
		}
		if first, second := b.Steps[0], b.Steps[1]; *second.Expected != c.seconds || len(first.Warnings) != c.warnings || len(second.Warnings) != 0 {
			t.Errorf("%s: %.0f s, warnings %q and %q", name, *second.Expected, first.Warnings, second.Warnings)
		}
	}
}
