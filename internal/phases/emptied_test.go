package phases

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

func TestPermitStart_NeedsCurrentEvidence(t *testing.T) {
	stopped := time.Unix(1000, 0)
	clean, unclean := record.ActionState{OK: true, Ended: stopped}, record.ActionState{OK: true, Unclean: true, Ended: stopped}
	trusted := gates.StartPermit{Trusted: true}
	for name, tt := range map[string]struct {
		stop, start record.ActionState
		run         record.Run
		age         time.Duration // of the stop
		override    string
		led         time.Time // when another broker was seen to lead the partition
		want        gates.StartPermit
	}{
		"clean stop":          {stop: clean, start: record.ActionState{Tries: 1}, want: trusted},
		"old stop":            {stop: clean, age: time.Hour},
		"unclean stop":        {stop: unclean},
		"failed stop":         {stop: record.ActionState{Failed: true, Ended: stopped}},
		"found down":          {stop: clean, run: record.Run{Baseline: gates.Baseline{Down: []int32{3}}}},
		"retried":             {stop: clean, run: record.Run{ResumedAt: stopped.Add(time.Second)}},
		"second start":        {stop: clean, start: record.ActionState{Tries: 2}},
		"failed start":        {stop: clean, start: record.ActionState{Tries: 1, Failures: 1}},
		"disk confirmed":      {stop: unclean, override: "orders-0 on broker 3", want: trusted},
		"outage accepted":     {stop: unclean, override: "orders-0"},
		"led after the stop":  {stop: unclean, led: stopped.Add(time.Second), want: gates.StartPermit{Replicated: true}},
		"led before the stop": {stop: unclean, led: stopped.Add(-time.Second), override: "orders-0"},
	} {
		start := plan.Action{ID: "start-3", Kind: plan.Start, Node: new(int32(3))}
		step := plan.Step{Actions: []plan.Action{{ID: "stop-2", Kind: plan.Stop, Node: new(int32(2))}, {ID: "stop-3", Kind: plan.Stop, Node: start.Node}, start}}
		tt.run.Actions = map[string]record.ActionState{"stop-3": tt.stop, "start-3": tt.start}
		s := record.State{Run: &tt.run, Accepted: []gates.Acceptance{{Gate: gates.ISRWithout, Subjects: []string{tt.override}}}}
		p, read := facts.Partition{Topic: "orders", Replicas: []int32{1, 3}}, stopped.Add(time.Minute)
		if !tt.led.IsZero() {
			p.HasLeader, p.ISR, read = true, []int32{1}, tt.led
		}
		in := Situation{StepTimeout: time.Minute, Inventory: cluster.Inventory{Brokers: []cluster.Node{{ID: 3, Role: cluster.Broker}}}}
		in.Snapshot.Metadata = facts.Known(facts.Metadata{Partitions: []facts.Partition{p}}, "test", read)
		if got := PermitStart(s, step, start, in, stopped.Add(tt.age)); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}
