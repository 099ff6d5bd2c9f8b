package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// rollOf prints a rolling restart of brokers 1 to n. change edits the step of one broker.
func rollOf(t *testing.T, n int32, everyStep bool, change func(id int32, s *plan.Step)) string {
	t.Helper()
	var p plan.Plan
	for id := int32(1); id <= n; id++ {
		host := fmt.Sprintf("kafka%02d.example.com", id)
		s := plan.Step{ID: fmt.Sprint("roll-", id), Kind: plan.Roll, Sentence: fmt.Sprint("restart broker ", id), Batch: []int32{id},
			Actions: []plan.Action{{ID: "stop", Kind: plan.Stop, Node: &id, Argv: []string{"stop", fmt.Sprint("kafka@", id)}}},
			Diffs:   []plan.Diff{{Node: id, Host: host, Unified: fmt.Sprintf(" rack=r%d\n-broker.id=%d\n+node.id=%[2]d\n+process.roles=broker\n+voters=1@c1\n+advertised=%s:9092\n", id%2, id, host)}}}
		change(id, &s)
		p.Steps = append(p.Steps, s)
	}
	var out strings.Builder
	if err := printPlan(&out, "payments", summarized(p), everyStep); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestPlan_GroupsOnlyWhatIsIdentical(t *testing.T) {
	on := func(broker int32, edit func(*plan.Step)) func(int32, *plan.Step) {
		return func(id int32, s *plan.Step) {
			if id == broker {
				edit(s)
			}
		}
	}
	unchanged := func(int32, *plan.Step) {}
	for name, tt := range map[string]struct {
		change    func(int32, *plan.Step)
		everyStep bool
		want      map[string]int
	}{
		"all alike":  {unchanged, false, map[string]int{"+ process.roles": 1, "1-5. Restart 5 brokers, one at a time": 1, "Warning": 0, "kafka@": 0, "gates before": 0}},
		"with --all": {unchanged, true, map[string]int{"+process.roles": 5, "stop kafka@4": 1}},
		"one more line": {on(3, func(s *plan.Step) { s.Diffs[0].Unified += "+log.retention.ms=-1\n" }), false,
			map[string]int{"Warning: Review the diff of broker 3,": 1, "only here: +log.retention.ms=-1": 1, "not here": 0}},
		"the first node is the outlier": {on(1, func(s *plan.Step) { s.Diffs[0].Unified = "+node.id=1\n" }), false,
			map[string]int{"Warning: Review the diff of broker 1,": 1, "not here: +process.roles=broker": 1}},
		"values that equal the IDs": {func(id int32, s *plan.Step) { s.Diffs[0].Unified += fmt.Sprintf("+min.insync.replicas=%d\n", id) }, false,
			map[string]int{"+ min.insync.replicas": 5}},
		"a warning":            {on(2, func(s *plan.Step) { s.Warnings = []string{"edited"} }), false, map[string]int{"Warning: edited": 1}},
		"an offline partition": {on(5, func(s *plan.Step) { s.Impact = []string{"scratch-0"} }), false, map[string]int{"Unavailable while their broker restarts: scratch-0.": 1}},
	} {
		t.Run(name, func(t *testing.T) {
			got := rollOf(t, 5, tt.everyStep, tt.change)
			for text, want := range tt.want {
				if n := strings.Count(got, text); n != want {
					t.Errorf("%q occurs %d times, want %d:\n%s", text, n, want, got)
				}
			}
		})
	}
}

func TestPlan_OfAThousandIdenticalBrokersHasAsManyLinesAsOfThree(t *testing.T) {
	lines := func(n int32) int { return strings.Count(rollOf(t, n, false, func(int32, *plan.Step) {}), "\n") }
	if few, many := lines(3), lines(1000); few != many {
		t.Errorf("%d lines for 3 brokers, %d for 1,000", few, many)
	}
}

func summarized(p plan.Plan) *status.Plan {
	shown := status.Planned(p, true)
	status.Status{}.Summarize(shown, time.Now())
	return shown
}

// A roll by racks begins with a single broker.
func TestPlan_SaysWhenBrokersRestartTogether(t *testing.T) {
	var p plan.Plan
	for _, batch := range [][]int32{{1}, {2, 3}, {4, 5}, {6}, {7}} {
		p.Steps = append(p.Steps, plan.Step{Kind: plan.Roll, Mode: cluster.KRaft, Batch: batch})
	}
	if got := summarized(p).Summary.Rows[0].Items[0].Text; got != "Restart 7 brokers in KRaft mode, in 5 batches." {
		t.Error(got)
	}
}
