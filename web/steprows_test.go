package web

import (
	"testing"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// A roll by racks begins with a single broker.
func TestFoldedSteps_SayWhenBrokersRestartTogether(t *testing.T) {
	nodes := []status.Node{{ID: 1, Role: cluster.Broker}}
	for want, batches := range map[string][][]int32{
		"restart brokers 1-5 in KRaft mode, one at a time": {{1}, {2}, {3}, {4}, {5}},
		"restart brokers 1-7 in KRaft mode, in 5 batches":  {{1}, {2, 3}, {4, 5}, {6}, {7}},
		"restart 11 brokers in KRaft mode, in 5 batches":   {{1}, {3, 5, 7}, {9, 11, 13}, {15, 17}, {19, 21}},
	} {
		var p status.Plan
		for _, batch := range batches {
			p.Steps = append(p.Steps, status.StepView{Step: plan.Step{Kind: plan.Roll, Mode: cluster.KRaft, Batch: batch}, State: "planned"})
		}
		if rows := stepRows(p, nodes); len(rows) != 1 || rows[0].Sentence != want {
			t.Errorf("got %+v, want %q", rows, want)
		}
	}
}
