package gates

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/kafka/zksync"
	"migrator/internal/phases/plan"
)

// reassigning moves orders-0, whose min.insync.replicas is 2.
func reassigning(replicas, adding, removing []int32, isr ...int32) func(*View) {
	return func(v *View) {
		v.Snapshot.Reassigning = known([]facts.Reassignment{{Topic: "orders", Adding: adding, Removing: removing}}, v.Now)
		change(&v.Snapshot.Log, func(l *facts.Log) {
			p := l.Image.Topics["orders"].Partitions[0]
			p.Replicas, p.Move, p.ISR = replicas, kraftlog.NewMove(adding, removing), isr
			l.Image.Topics["orders"].Partitions[0] = p
		})
	}
}

func TestReassignment_HoldsOnlyAnUnsafeRestart(t *testing.T) {
	swap := reassigning([]int32{1, 2, 4, 3}, []int32{4}, []int32{3}, 1, 2, 3)
	shrink := reassigning([]int32{1, 4, 2, 3}, []int32{4}, []int32{2, 3}, 1, 2, 3)
	run(t, []row{
		{name: "the target survives the restart", from: rolling, edit: swap, gate: NoReassign, want: Pass, says: "can continue: orders-0"},
		{name: "the target does not", from: rolling, edit: shrink, gate: NoReassign, want: Fail, says: "orders-0 is being reassigned to 1, 4, which leaves 1"},
		{name: "the batch is being removed", from: rolling, edit: reassigning([]int32{2, 4, 1, 3}, []int32{4}, []int32{1, 3}, 1, 2, 3), gate: NoReassign, want: Pass},
		{name: "no restart is due", from: dualWriting, edit: shrink, gate: NoReassign, want: Pass},
		{name: "a new replica is not under-replication", from: rolling, edit: swap, gate: ISRFull, want: Pass},
		{name: "an old one that falls behind is", from: rolling, edit: reassigning([]int32{1, 2, 4, 3}, []int32{4}, []int32{3}, 1, 2), gate: ISRFull, want: Fail, says: "orders-0"},
		{name: "also if the new one has caught up", from: rolling, edit: reassigning([]int32{1, 2, 4, 3}, []int32{4}, []int32{3}, 1, 4, 3), gate: ISRFull, want: Fail},
	})
}

func TestDeletion_HoldsAPlanOnlyWhenItIsStuck(t *testing.T) {
	deleting := func(starts map[string]time.Time) func(*View) {
		return func(v *View) {
			v.Snapshot.Deleting, v.Snapshot.DeletingSince = known([]string{"orders"}, moment), known(starts, moment)
			change(&v.Snapshot.Metadata, func(md *facts.Metadata) { md.Partitions[0].HasLeader = false })
		}
	}
	ago := func(d time.Duration) func(*View) { return deleting(map[string]time.Time{"orders": moment.Add(-d)}) }
	run(t, []row{
		{name: "just started", from: atRest, edit: ago(time.Second), gate: NothingDeleting, want: Pass},
		{name: "finished meanwhile", from: atRest, edit: deleting(nil), gate: NothingDeleting, want: Pass},
		{name: "stuck", from: atRest, edit: ago(2 * time.Minute), gate: NothingDeleting, want: Fail, says: "orders"},
		{name: "ZooKeeper's clock is far ahead", from: atRest, edit: ago(-time.Hour), gate: NothingDeleting, want: Fail},
		{name: "its partitions are not offline", from: atRest, edit: ago(time.Second), gate: NoOffline, want: Pass},
	})
}

func TestRevivedTopic_IsToldByItsID(t *testing.T) {
	// zk is a ZooKeeper-mode cluster whose brokers report orders with an ID, or not at all.
	zk := func(second int, id string, deleting ...string) View {
		v := atRest(moment.Add(time.Duration(second) * time.Second))
		v.Snapshot.Deleting = known(deleting, v.Now)
		change(&v.Snapshot.Metadata, func(md *facts.Metadata) {
			if md.Partitions[0].TopicID = id; id == "" {
				md.Partitions = nil
			}
		})
		return v
	}
	kraft := func(second int, exists bool) View {
		v := loaded(moment.Add(time.Duration(second) * time.Second))
		if !exists {
			change(&v.Snapshot.Log, func(l *facts.Log) { delete(l.Image.Topics, "orders") })
		}
		return v
	}
	unreported := func(second int) View {
		v := zk(second, "")
		change(&v.Snapshot.Metadata, func(md *facts.Metadata) { md.Unreported = []string{"orders"} })
		return v
	}
	const id = "topicid"
	for name, tt := range map[string]struct {
		views []View
		want  Result
	}{
		"back after the metadata migration": {[]View{zk(0, id), zk(1, id, "orders"), kraft(2, true), kraft(30, true)}, Fail},
		"back after a revert":               {[]View{kraft(0, true), kraft(1, false), zk(2, id), zk(30, id)}, Fail},
		"back after a long absence":         {[]View{zk(0, id), zk(1, ""), zk(30, ""), kraft(31, true), kraft(60, true)}, Fail},
		"in ZooKeeper all the time":         {[]View{zk(0, id), unreported(1), unreported(40), zk(41, id), zk(70, id)}, Pass},
		"created again":                     {[]View{kraft(0, true), kraft(1, false), zk(2, "other"), zk(30, "other")}, Pass},
		"one broker was late to hear of it": {[]View{zk(0, id), zk(1, ""), zk(2, id), zk(30, id)}, Pass},
		"one broker was late to forget it":  {[]View{zk(0, id), zk(1, "", "orders"), zk(2, id), zk(3, id)}, Pass},
		"deleted again":                     {[]View{kraft(0, true), kraft(1, false), zk(2, id), zk(30, id), zk(31, "")}, Pass},
	} {
		if got := judged(t, NoRevivedTopic, tt.views...); got.Result != tt.want || tt.want == Fail && !strings.Contains(got.Evidence, "topic orders was deleted") {
			t.Errorf("%s: %s: %s", name, got.Result, got.Evidence)
		}
	}
}

func TestDrained_ABusyClusterMayBeOnePollBehind(t *testing.T) {
	poll := func(second int, lastChange int64) View {
		v := loaded(moment.Add(time.Duration(second) * time.Second)) // /migration is at 498
		change(&v.Snapshot.Log, func(l *facts.Log) { l.Image.LastChange = lastChange })
		return v
	}
	if got := judged(t, Drained, poll(0, 498), poll(1, 505), poll(1, 505)); got.Result != Pass {
		t.Errorf("one poll behind: %s", got.Evidence)
	}
	if got := judged(t, Drained, poll(0, 498), poll(1, 505), poll(2, 505)); got.Result != Fail {
		t.Errorf("two polls behind: %s", got.Evidence)
	}
}

func TestLeaders_LaterChangesAreNotHeldAgainstARestart(t *testing.T) {
	electing := func(second int, leader int32) View {
		v := loaded(moment.Add(time.Duration(second) * time.Second))
		v.Step = &Step{ID: "elect", Kind: plan.Elect, Opened: true, NotPreferred: []string{"orders-1", "orders-2"}}
		change(&v.Snapshot.Log, func(l *facts.Log) {
			p := l.Image.Topics["orders"].Partitions[0]
			p.Leader = leader
			l.Image.Topics["orders"].Partitions[0] = p
		})
		return v
	}
	if got := judged(t, PreferredLed, electing(0, 2), electing(1, 2)); got.Result != Fail {
		t.Errorf("never elected: %s", got.Evidence)
	}
	if got := judged(t, PreferredLed, electing(0, 2), electing(1, 1), electing(2, 2)); got.Result != Pass {
		t.Errorf("moved after the election: %s", got.Evidence)
	}
	sampled := func(id string) func(*View) {
		return func(v *View) { v.Step.Baseline.Led = []Led{{Topic: "orders", Node: 1, Epoch: 9, TopicID: id}} }
	}
	run(t, []row{
		{name: "the topic was created again", from: rolling, edit: sampled("old"), gate: Elections, want: Pass},
		{name: "it is the same topic", from: rolling, edit: sampled("topicid"), gate: Elections, want: Fail},
	})
}

func TestCompare_ProducerIDsAndDelegationTokens(t *testing.T) {
	type tokens = map[string]kraftlog.Token
	one := tokens{"abcdefgh": {Expiry: 1000, MaxExpiry: 9000}}
	for name, tt := range map[string]struct {
		block facts.ProducerIDBlock
		inZK  tokens
		want  string
	}{
		"as migrated":          {facts.ProducerIDBlock{First: 1000, Last: 1999}, one, ""},
		"as dual write has it": {facts.ProducerIDBlock{First: 2000, Last: 2999}, one, ""},
		"ZooKeeper is behind":  {facts.ProducerIDBlock{First: 0, Last: 999}, one, "the producer ID block is 0 to 999 in ZooKeeper"},
		"ZooKeeper is ahead":   {facts.ProducerIDBlock{First: 3000, Last: 3999}, one, "the next producer ID is 2000"},
		"a token is missing":   {facts.ProducerIDBlock{First: 2000, Last: 2999}, tokens{}, "abcdefgh... is only in the metadata log"},
		"a renewal is missing": {facts.ProducerIDBlock{First: 2000, Last: 2999}, tokens{"abcdefgh": {MaxExpiry: 9000}}, "expires 1970-01-01T00:00:00Z"},
		"a removal is missing": {facts.ProducerIDBlock{First: 2000, Last: 2999}, tokens{"abcdefgh": one["abcdefgh"], "old": {}}, "old... is only in ZooKeeper"},
	} {
		zk := facts.ZKTopics{Settings: known(kraftlog.Settings{}, moment), ProducerIDs: known(tt.block, moment), Tokens: known(tt.inZK, moment)}
		got := strings.Join(Compare(zk, kraftlog.Image{Tokens: one, NextProducerID: 2000}, nil, "", Comparison{}).Differences(), "; ")
		if (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestProbes_OnlyWhatWorkedCanHoldAPlan(t *testing.T) {
	probe := func(state facts.ProbeState) func(*View) {
		state.Name = "transactions"
		return func(v *View) {
			change(&v.Snapshot.CanaryStats, func(c *facts.Canary) { c.ProbeStates = []facts.ProbeState{state} })
		}
	}
	hanging := probe(facts.ProbeState{Failing: moment.Add(-3 * time.Minute), Error: "timed out"})
	run(t, []row{
		{name: "not permitted", from: dualWriting, edit: probe(facts.ProbeState{Skipped: "denied"}), gate: CanaryHealthy, want: Pass, says: "transactions are not checked: denied"},
		{name: "a violation", from: dualWriting, edit: probe(facts.ProbeState{Violation: "an aborted record"}), gate: CanaryHealthy, want: Fail, says: "an aborted record"},
		{name: "a coordinator moves", from: rolling, edit: probe(facts.ProbeState{Failing: moment.Add(-time.Minute)}), gate: ClientsServed, want: Pass},
		{name: "they hang", from: rolling, edit: hanging, gate: ClientsServed, want: Fail, says: "transactions have been failing for 3m"},
		{name: "an operator accepts that", from: rolling, edit: both(hanging, accept(ClientsServed, "transactions")), gate: ClientsServed, want: Pass},
	})
}

func TestControllerFault_AdvisesAFailoverForAnOutdatedZnodeVersion(t *testing.T) {
	const line = "Encountered zk migration fault: Unhandled error in MetadataChangeEvent: Conditional update on KRaft Migration ZNode failed. Sent zkVersion = 1476."
	run(t, []row{{name: "a write whose response was lost", from: rolling, gate: NoControllerFault, want: Fail, doing: "restart the active controller",
		edit: func(v *View) { v.Snapshot.Lines[3002] = known(facts.Lines{Fault: line, Faults: 1}, moment) }}})
}

func TestMissingStates_LeavesOutWhatDualWriteIsCreating(t *testing.T) {
	for name, tt := range map[string]struct {
		reached *int64
		id      string
		want    int
		sync    Sync
	}{
		"ZooKeeper should have it":   {new(int64(500)), "topicid", 1, Sync{}},
		"it is being created":        {new(int64(499)), "topicid", 0, Sync{}},
		"the offset is unknown":      {nil, "topicid", 0, Sync{}},
		"ZooKeeper has an older one": {new(int64(500)), "old", 0, Sync{}},
		"a sync may create it":       {new(int64(499)), "topicid", 0, Sync{State: Syncing}},
		"the sync is stalled":        {new(int64(499)), "topicid", 1, Sync{State: SyncStalled}},
		"it stalled after the scan":  {new(int64(499)), "topicid", 0, Sync{State: SyncStalled, Progress: zksync.Progress{Moved: moment.Add(time.Second)}}},
	} {
		s := loaded(moment).Snapshot
		change(&s.Log, func(l *facts.Log) {
			l.Image.Recent = kraftlog.Changes{Tracked: true}.With(500, kraftlog.TopicSubject("orders"))
		})
		change(&s.ZKTopics, func(z *facts.ZKTopics) {
			topic := z.Topics["orders"]
			topic.ID, topic.Partitions[1] = tt.id, facts.ZKPartition{Replicas: brokerIDs()}
			z.Offset, z.Topics["orders"] = tt.reached, topic
		})
		if got := MissingStates(s, tt.sync); len(got) != tt.want || tt.want > 0 && (got[0].Number != 1 || got[0].Leader != 2) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
