package status

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// observing feeds a monitor one snapshot of a healthy cluster in dual-write each second.
type observing struct {
	monitor Monitor
	second  int
}

// over observes for a time; change alters each snapshot. It returns the conditions at the end.
func (o *observing) over(d time.Duration, change func(in *Input, second int)) []ConditionID {
	for range int(d.Seconds()) {
		o.second++
		in := threeBrokerInput(cluster.DualWrite)
		in.Now = moment.Add(time.Duration(o.second) * time.Second)
		s, offset := &in.Snapshot, int64(100+o.second)
		s.Begun, s.Holder, s.MinISR = in.Now, known(facts.Holder{}), known(map[string]int{"orders": 2})
		s.Migration = known(facts.MigrationZnode{Present: true, Offset: new(offset - 1), Version: int32(o.second)})
		s.Log = known(facts.Log{Leader: 3001, HighWatermark: offset, Image: kraftlog.Image{HasState: true, State: cluster.StateMigration}})
		change(&in, o.second)
		o.monitor = o.monitor.Observe(in, gates.Memory{})
	}
	var ids []ConditionID
	for _, id := range ConditionIDs() {
		if c, raised := o.monitor.Raised(id); raised && id != QuorumUnavailable { // these snapshots have no quorum; the simulator's tests have
			ids = append(ids, c.ID)
		}
	}
	return ids
}

func withPartition(in *Input, p facts.Partition) {
	in.Snapshot.Log = facts.Fact[facts.Log]{}
	in.Snapshot.Metadata = known(facts.Metadata{Partitions: []facts.Partition{p}})
}

func offline(in *Input, _ int) {
	withPartition(in, facts.Partition{Topic: "orders", Replicas: []int32{1}})
}

func TestMonitor_Conditions(t *testing.T) {
	rollOne := plan.Plan{Steps: []plan.Step{{ID: "roll", Kind: plan.Roll, Batch: []int32{1}, Impact: []string{"orders-0"}}}}
	for name, tc := range map[string]struct {
		change func(in *Input, second int)
		want   []ConditionID
	}{
		"healthy":              {func(*Input, int) {}, nil},
		"an offline partition": {offline, []ConditionID{PartitionsOffline}},
		"another topic is being created in each snapshot": {func(in *Input, second int) {
			withPartition(in, facts.Partition{Topic: fmt.Sprint("new-", second), Replicas: []int32{1}})
		}, nil},
		"the plan announced it": {func(in *Input, second int) { offline(in, second); startRun(in, rollOne, "roll") }, nil},
		"it was offline before the plan": {func(in *Input, second int) {
			offline(in, second)
			in.State.Short = map[string]int{"orders-0": 0}
		}, nil},
		"a plan was approved while its broker is down": {func(in *Input, second int) {
			offline(in, second)
			in.State.Short = map[string]int{"orders-0": 0}
			delete(in.Snapshot.API, 1)
		}, []ConditionID{PartitionsOffline, NodeDown}},
		"fewer replicas than min ISR": {func(in *Input, _ int) {
			withPartition(in, facts.Partition{Topic: "orders", HasLeader: true, Replicas: []int32{1}, ISR: []int32{1}})
		}, nil},
		"below min ISR, which brokers no longer report": {func(in *Input, second int) {
			withPartition(in, facts.Partition{Topic: "orders", HasLeader: true, Replicas: []int32{1, 2, 3}, ISR: []int32{1}})
			if second > 1 {
				in.Snapshot.MinISR = facts.Fact[map[string]int]{}
			}
		}, []ConditionID{UnderMinISR}},
		"dual write stands still": {func(in *Input, _ int) {
			in.Snapshot.Migration = known(facts.MigrationZnode{Present: true, Offset: new(int64(50)), Version: 7})
		}, []ConditionID{DualWriteStopped}},
		"dual write lags and moves": {func(in *Input, second int) {
			in.Snapshot.Migration = known(facts.MigrationZnode{Present: true, Offset: new(int64(second)), Version: int32(second)})
		}, nil},
		"the canary cannot start": {func(in *Input, _ int) { in.CanaryError = "no broker" }, []ConditionID{CanaryCannotWrite}},
		"the canary lost a record": {func(in *Input, _ int) {
			var c facts.Canary
			c.Lost = 1
			in.CanaryRunning, in.Snapshot.CanaryStats = true, known(c)
		}, []ConditionID{SafetyAlarm}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := new(observing).over(time.Minute, tc.change); !slices.Equal(got, tc.want) {
				t.Errorf("got %v, want %v", got, tc.want)
			}
		})
	}
}

func TestMonitor_UnknownNeitherRaisesNorResolves(t *testing.T) {
	unknown := func(in *Input, _ int) {
		in.Snapshot.Log, in.Snapshot.Metadata = facts.Fact[facts.Log]{}, facts.Fact[facts.Metadata]{}
	}
	var o observing
	for i, step := range []struct {
		lasts  time.Duration
		change func(*Input, int)
		raised bool
	}{
		{raiseAfter - time.Second, offline, false},
		{time.Minute, unknown, false},
		{time.Second, offline, true},
		{time.Minute, unknown, true},
		{clearAfter - time.Second, func(*Input, int) {}, true},
		{2 * time.Second, func(*Input, int) {}, false},
	} {
		if got := o.over(step.lasts, step.change); slices.Contains(got, PartitionsOffline) != step.raised {
			t.Fatalf("after step %d: %v", i, got)
		}
	}
}

func TestKinds_AreComplete(t *testing.T) {
	for _, k := range kinds {
		tracked := k.find != nil && k.describe != nil
		if tracked == (k.check != nil) {
			t.Errorf("%q needs either check, or find and describe", k.id)
		}
		if tracked && k.severity != "" && k.title == "" {
			t.Errorf("%q has no title for its recovery", k.id)
		}
		if k.id != "" && kindOf(k.id).severity != k.severity {
			t.Errorf("%q has two severities", k.id)
		}
	}
}

func TestMonitor_ARelapseIsNotRecovering(t *testing.T) {
	var o observing
	o.over(time.Minute, offline)
	o.over(2*time.Second, func(*Input, int) {})
	o.over(time.Second, offline)
	if c, raised := o.monitor.Raised(PartitionsOffline); !raised || !c.Clearing.IsZero() {
		t.Errorf("raised %t, clearing since %s", raised, c.Clearing)
	}
}

func TestMonitor_AStoppedCanaryResolvesNothing(t *testing.T) {
	var o observing
	seen := facts.Canary{Client: facts.Client{Lost: 1}, Stall: time.Hour}
	o.over(time.Second, func(in *Input, _ int) { in.CanaryRunning, in.Snapshot.CanaryStats = true, known(seen) })
	got := o.over(time.Minute, func(in *Input, _ int) {
		in.State.CanaryTopic, in.State.Canary = true, map[string]record.Canary{"run": {Client: seen.Client}}
	})
	if !slices.Equal(got, []ConditionID{CanaryCannotWrite, SafetyAlarm}) {
		t.Errorf("got %v", got)
	}
}

// The block's advice may be to restart a controller, which would now finalize the migration.
func TestProblems_ALaterAlarmOutranksABlock(t *testing.T) {
	in := threeBrokerInput(cluster.DualWrite)
	in.State.Blocked = &record.BlockedState{Blocked: record.Blocked{Step: "drill", Headline: "The failover drill failed."}}
	failGate(&in, gates.FlagGuard, "the flag is missing")
	in.Monitor = in.Monitor.Observe(in, gates.Memory{})
	if s := Build(in); s.Story.Problem != SafetyAlarm || s.Story.Act != nil {
		t.Errorf("%+v", s.Story)
	}
}
