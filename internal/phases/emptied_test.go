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
	clean, unclean := record.ActionState{Status: record.Done, Ended: stopped}, record.ActionState{Status: record.Done, Unclean: true, Ended: stopped}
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
		"failed stop":         {stop: record.ActionState{Status: record.Failed, Ended: stopped}},
		"found down":          {stop: clean, run: record.Run{Baseline: gates.Baseline{Down: []int32{3}}}},
		"retried":             {stop: clean, run: record.Run{ResumedAt: stopped.Add(time.Second)}},
		"second start":        {stop: clean, start: record.ActionState{Tries: 2}},
		"failed start":        {stop: clean, start: record.ActionState{Tries: 1, Failures: 1}},
		"disk confirmed":      {stop: unclean, override: "orders-0 on broker 3", want: trusted},
		"outage accepted":     {stop: unclean, override: "orders-0"},
		"led after the stop":  {stop: unclean, led: stopped.Add(time.Second), want: gates.StartPermit{Replicated: true, Trusted: true}},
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

func TestWithoutUnsafeStarts_BlocksUntilTheCauseIsGone(t *testing.T) {
	intact, empty := []facts.MetaProperties{{Exists: true}}, []facts.MetaProperties{{}}
	for name, tt := range map[string]struct {
		dirs                                   []facts.MetaProperties // nil if they cannot be read
		unreachable, oldPoll, retried, blocked bool
		want                                   Verb
	}{
		"intact":                {dirs: intact, want: Act},
		"intact before a retry": {dirs: intact, retried: true, oldPoll: true, want: Wait},
		"empty":                 {dirs: empty, want: Block},
		"empty in an old poll":  {dirs: empty, oldPoll: true, want: Wait},
		"unreadable":            {want: Block},
		"unreachable":           {unreachable: true, want: Act},
		"still unreadable":      {blocked: true, want: Wait},
		"mounted again":         {dirs: intact, blocked: true, want: Lift},
	} {
		s := begin(t).at(cluster.Initial).approved(rackPlan(t)).opened("roll-broker-3").done("stop-3", "write-3").s
		now := s.Run.LastEffect.Add(time.Hour)
		in := Situation{Inventory: cluster.Inventory{Brokers: []cluster.Node{{ID: 3, Role: cluster.Broker}}}}
		if !tt.oldPoll {
			in.Snapshot.Begun = now
		}
		if tt.dirs != nil {
			in.Snapshot.Meta = map[int32]facts.Fact[[]facts.MetaProperties]{3: facts.Known(tt.dirs, "test", now)}
		}
		if !tt.unreachable {
			in.Snapshot.Running = map[int32]facts.Fact[bool]{3: facts.Known(false, "test", now)}
		}
		if tt.retried {
			s.Run.ResumedAt = now
		}
		if tt.blocked {
			s.Blocked = &record.BlockedState{Blocked: record.Blocked{Ends: record.EndsWithData}}
		}
		if d := Decide(s, in, now); d.Verb != tt.want {
			t.Errorf("%s: got %s (%s), want %s", name, d.Verb, d.Why, tt.want)
		}
	}
}
