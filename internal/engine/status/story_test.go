package status

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// threeBrokerInput returns an idle cluster of three brokers and three controllers in the given
// phase.
func threeBrokerInput(at cluster.Phase) Input {
	in := resting()
	in.Config.Nodes, in.Config.Approve = nil, cluster.Phases()
	in.Snapshot.API, in.Snapshot.Running = map[int32]facts.Fact[facts.API]{}, map[int32]facts.Fact[bool]{}
	var partitions []facts.Partition
	for _, id := range []int32{1, 2, 3, 3001, 3002, 3003} {
		n := config.Node{Node: cluster.Node{ID: id, Role: cluster.Broker, Host: "b"}}
		if id > 3000 {
			n.Role = cluster.Controller
		} else {
			partitions = append(partitions, facts.Partition{Topic: "orders", Partition: id, HasLeader: true, Leader: id, Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2, 3}})
		}
		in.Config.Nodes = append(in.Config.Nodes, n)
		in.Snapshot.API[id], in.Snapshot.Running[id] = known(facts.API{DescribeQuorum: true}), known(true)
	}
	in.Snapshot.ClusterID, in.Snapshot.Metadata = known("abc"), known(facts.Metadata{Partitions: partitions})
	in.State.Phase, in.State.Seq, in.Offer = at, 9, nil
	in.Decision = phases.Decision{Verb: phases.Wait, Why: "isr-full fail: short"}
	return in
}

// startRun makes p the running plan, with the given open and completed steps.
func startRun(in *Input, p plan.Plan, open string, done ...string) {
	in.State.Run = &record.Run{Plan: p, Approved: moment, Open: open, OpenedAt: moment.Add(55 * time.Second), Done: map[string]time.Time{}, OpenedAtOf: map[string]time.Time{}, Actions: map[string]record.ActionState{}}
	for _, id := range done {
		in.State.Run.Done[id] = moment
	}
	in.Decision = phases.Decision{Verb: phases.Act}
}

func rollPlan(p cluster.Phase, ids ...int32) plan.Plan {
	out := plan.Plan{Phase: p, Limits: plan.Limits{Soak: 24 * time.Hour}}
	for _, id := range ids {
		out.Steps = append(out.Steps, plan.Step{ID: "roll-" + string(rune('0'+id%10)), Kind: plan.Roll, Batch: []int32{id}, Mode: cluster.KRaft, Expected: ptr(10.0)})
	}
	return out
}

// withFourthRestart simulates a plan that has restarted three nodes, and is now restarting broker 1.
func withFourthRestart(earlier, spent time.Duration) func(*Input) {
	return func(in *Input) {
		startRun(in, rollPlan(cluster.Hybrid, 4, 3, 2, 1), "roll-1", "roll-4", "roll-3", "roll-2")
		in.State.Took = map[plan.StepKind][]time.Duration{plan.Roll: {earlier, earlier, earlier}}
		in.State.Run.OpenedAt = in.Now.Add(-spent)
	}
}

// withStartingControllers simulates controllers that were started the given time ago and have not
// written /migration yet.
func withStartingControllers(ago time.Duration) func(*Input) {
	return func(in *Input) {
		startRun(in, plan.Plan{Phase: cluster.Initial, Steps: []plan.Step{{ID: "provision", Kind: plan.Provision, Expected: ptr(12.0)}}}, "provision")
		in.State.Run.OpenedAt, in.State.Run.LastEffect = in.Now.Add(-ago-time.Hour), in.Now.Add(-ago)
		in.Decision.Verb = phases.Wait
		in.Judgement.Verdicts = append(in.Judgement.Verdicts, gates.Judged{Verdict: gates.Verdict{Gate: gates.MigrationFresh, Result: gates.Fail, Evidence: "/migration is absent", Action: "Check their logs."}, Sets: []string{gates.StepKey("provision", "done")}})
	}
}

func offerPlan(in *Input, p plan.Plan) {
	in.Decision, in.Offer = phases.Decision{Verb: phases.Ask, Offer: &p}, &p
}

func failGate(in *Input, gate, evidence string, hides ...string) {
	in.Judgement.Verdicts = append(in.Judgement.Verdicts, gates.Judged{Verdict: gates.Verdict{Gate: gate, Result: gates.Fail, Evidence: evidence, Action: "Fix it."}, Sets: []string{phases.WatchSet}})
	for _, other := range hides {
		in.Judgement.Verdicts = append(in.Judgement.Verdicts, gates.Judged{Verdict: gates.Verdict{Gate: other, WaitsFor: gate}, Sets: []string{phases.WatchSet}})
	}
}

func removeFromISR(in *Input, id int32) {
	md, _ := in.Snapshot.Metadata.Get()
	for i := range md.Partitions {
		md.Partitions[i].ISR = nil
		for _, r := range md.Partitions[i].Replicas {
			if r != id {
				md.Partitions[i].ISR = append(md.Partitions[i].ISR, r)
			}
		}
	}
}

// The headline must be understandable on the first reading.
func TestStory_HeadlineAndReason(t *testing.T) {
	soak := plan.Plan{Phase: cluster.DualWrite, Limits: plan.Limits{Soak: 24 * time.Hour}, Steps: []plan.Step{{ID: "drill-clean", Kind: plan.DrillStep}, {ID: "soak-end", Kind: plan.SoakEnd}}}
	blocked := func(b record.Blocked) func(*Input) {
		return func(in *Input) { in.State.Blocked = &record.BlockedState{Blocked: b, At: moment} }
	}
	revertPlan := func(open string) plan.Plan {
		return plan.Plan{Phase: cluster.Initial, Revert: true, Steps: []plan.Step{{ID: "drain", Kind: plan.Drain}, {ID: "stop-controllers", Kind: plan.StopControllers}, {ID: "follow", Kind: plan.Follow}}}
	}
	for _, tt := range []struct {
		name     string
		at       cluster.Phase
		change   func(*Input)
		state    StoryState
		headline string
		why      string
	}{
		{"first poll", cluster.Initial, func(in *Input) { in.Seen, in.State.Seq = false, 0 }, StoryLooking, "Checking the cluster before the next plan is offered.", ""},
		{"after a restart of the service", cluster.Load, func(in *Input) { in.Seen = false }, StoryLooking, "migrator has just started and is checking the cluster.", ""},
		{"blocking preflight findings", cluster.Initial, func(in *Input) {
			in.Snapshot.Preflight = known(facts.Preflight{Blocks: []facts.Blocking{{Code: "MIG202", Text: "/migration is left over"}, {Code: "MIG211"}, {Code: "MIG212"}}})
			failGate(in, gates.Preflight, "MIG202")
		}, StoryYourTurn, "Not ready to migrate: 3 blocking findings.", "/migration is left over"},
		{"initial plan offered", cluster.Initial, func(in *Input) { offerPlan(in, plan.Plan{Phase: cluster.Initial}) }, StoryYourTurn, "Ready to provision the KRaft controllers. No broker is restarted.", "all gates pass"},
		{"load plan offered", cluster.Initial, func(in *Input) { offerPlan(in, rollPlan(cluster.Load, 1, 2, 3)) }, StoryYourTurn, "Ready to migrate the metadata to KRaft: 3 broker restarts, about 30 s.", "all gates pass"},
		{"offered plan's first restart would wait", cluster.Load, func(in *Input) {
			offerPlan(in, rollPlan(cluster.Hybrid, 1, 2, 3))
			removeFromISR(in, 3)
			failGate(in, gates.ISRFull, "short")
		}, StoryYourTurn, "Waiting for broker 3 to rejoin the ISR.", "3 under-replicated partitions"},
		{"new controllers have not written /migration yet", cluster.Initial, withStartingControllers(20 * time.Second), StoryWorking, "Provisioning the KRaft controllers.", ""},
		{"controllers never write /migration", cluster.Initial, withStartingControllers(2 * time.Minute), StoryWaiting, "The /migration znode is missing or not in its initial state.", "/migration is absent. " + planWaitsNote},
		{"rolling restart", cluster.Hybrid, func(in *Input) { startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1") }, StoryWorking, "Restarting broker 2 (2 of 3).", ""},
		{"slow restart", cluster.Hybrid, func(in *Input) {
			startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
			in.State.Run.OpenedAt = moment.Add(-10 * time.Second)
		}, StoryWaiting, "Broker 2 is taking longer than usual to restart: 70 s instead of 10 s.", ""},
		{"restart as slow as the plan's earlier ones", cluster.Hybrid, withFourthRestart(55*time.Second, 70*time.Second), StoryWorking, "Restarting broker 1 (4 of 4).", ""},
		{"restart much slower than the plan's earlier ones", cluster.Hybrid, withFourthRestart(40*time.Second, 85*time.Second), StoryWaiting, "Broker 1 is taking longer than usual to restart: 85 s instead of 40 s.", ""},
		{"fast restarts do not lower the estimate", cluster.Hybrid, withFourthRestart(2*time.Second, 70*time.Second), StoryWaiting, "Broker 1 is taking longer than usual to restart: 70 s instead of 10 s.", ""},
		{"replicas catch up after a restart", cluster.Hybrid, func(in *Input) {
			startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
			in.Decision.Verb = phases.Wait
			removeFromISR(in, 2)
			failGate(in, gates.ISRAsBefore, "short")
		}, StoryWorking, "Restarting broker 2 (2 of 3).", "replicas are rejoining the ISR (3 under-replicated partitions)"},
		{"a large broker catches up", cluster.Hybrid, func(in *Input) {
			startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
			in.Decision.Verb = phases.Wait
			removeFromISR(in, 2)
			failGate(in, gates.ISRAsBefore, "short")
			in.Snapshot.CatchUp = known(facts.CatchUp{Replicas: 3, BytesLeft: 12 << 30, BytesPerSecond: ptr(float64(40 << 20))})
		}, StoryWorking, "Restarting broker 2 (2 of 3).", "replicas are rejoining the ISR (3 under-replicated partitions with 12 GiB to copy at 40 MiB/s, about 5 min)"},
		{"another broker falls behind during a restart", cluster.Hybrid, func(in *Input) {
			startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
			in.Decision.Verb = phases.Wait
			removeFromISR(in, 3)
			failGate(in, gates.ISRAsBefore, "short")
		}, StoryWaiting, "Waiting for broker 3 to rejoin the ISR.", "3 under-replicated partitions (this step does not restart broker 3). " + planWaitsNote},
		{"a broker does not stop", cluster.Hybrid, func(in *Input) {
			p := rollPlan(cluster.Hybrid, 2)
			p.Steps[0].Actions = []plan.Action{{ID: "stop-2", Kind: plan.Stop, Node: ptr(int32(2))}}
			startRun(in, p, "roll-2")
			in.Decision.Verb, in.State.Run.OpenedAt = phases.Wait, in.Now.Add(-3*time.Minute)
			in.State.Run.Actions["stop-2"] = record.ActionState{Status: record.Sent, Begun: in.State.Run.OpenedAt}
			failGate(in, gates.Restarted, "not registered")
		}, StoryWaiting, "Broker 2 has not stopped after 3 min.", "the process has not been seen to exit since the stop command. migrator finishes the restart of broker 2 that it has begun. " + planWaitsNote},
		{"pause requested during a restart", cluster.Hybrid, func(in *Input) {
			startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
			in.State.Paused = true
		}, StoryWorking, "Pausing after broker 2.", "Restarting broker 2 (2 of 3)."},
		{"a plan is offered while a broker is out of the ISR", cluster.Initial, func(in *Input) {
			offerPlan(in, rollPlan(cluster.Load, 1, 2, 3))
			removeFromISR(in, 3)
		}, StoryYourTurn, "Broker 3 is out of the ISR.", "3 under-replicated partitions"},
		{"finished revert", cluster.Initial, func(in *Input) {
			offerPlan(in, plan.Plan{Phase: cluster.Initial})
			in.State.RevertedAt = moment
		}, StoryYourTurn, "Reverted to ZooKeeper at 12:00 UTC.", "the revert is complete"},
		{"a file was edited", cluster.Hybrid, func(in *Input) {
			blocked(record.Blocked{What: "files: two hashes", Gate: gates.FilesOurs})(in)
			in.Config.Nodes[1].Properties, in.State.Nodes = "/etc/server.properties", record.Nodes{2: {File: "aa"}}
			in.Snapshot.Files = map[int32]facts.Fact[facts.File]{2: known(facts.File{Exists: true, SHA256: "bb"})}
			in.Edits = map[int32]gates.Edit{2: {Before: "aa", After: "bb"}}
		}, StoryStopped, "The properties file of broker 2 was modified outside migrator.", "the content differs from what migrator recorded, in b:/etc/server.properties"},
		{"a drill has stopped its controller", cluster.DualWrite, func(in *Input) {
			startRun(in, plan.Plan{Phase: cluster.DualWrite, Steps: []plan.Step{{ID: "drill", Kind: plan.DrillStep, Done: []string{gates.QuorumFormed}, Actions: []plan.Action{{ID: "drill", Kind: plan.RunDrill}}}}}, "drill")
			in.Decision.Verb, in.State.Run.Actions["drill"] = phases.Wait, record.ActionState{Status: record.Sent, Begun: moment}
			failGate(in, gates.QuorumFormed, "2 of 3")
		}, StoryWorking, "Failover drill: migrator is stopping the active controller on purpose.", "it measures the failover, starts the controller again, and checks the quorum"},
		{"another restart would stop writes", cluster.Hybrid, func(in *Input) {
			startRun(in, rollPlan(cluster.Hybrid, 1, 2, 3), "", "roll-1")
			removeFromISR(in, 3)
			failGate(in, gates.ISRWithout, "short")
			failGate(in, gates.ISRFull, "short")
		}, StoryWaiting, "Waiting for broker 3 to rejoin the ISR.", "3 under-replicated partitions, so another restart now would stop writes"},
		{"unreachable node", cluster.Load, func(in *Input) {
			in.Snapshot.API[2], in.Snapshot.Running[2] = facts.Unknown[facts.API]("connection refused", "test", moment), facts.Unknown[bool]("connection refused", "test", moment)
		}, StoryWaiting, "Broker 2 is unreachable.", "neither Kafka nor the host responds: connection refused"},
		{"node is down", cluster.Load, func(in *Input) { in.Snapshot.Running[2] = known(false) }, StoryWaiting, "Broker 2 is down.", "the process is not running"},
		{"ZooKeeper is unreachable", cluster.Load, func(in *Input) {
			in.Snapshot.ClusterID, in.Snapshot.Holder = facts.Unknown[string]("timeout", "test", moment), facts.Unknown[facts.Holder]("timeout", "test", moment)
			in.Snapshot.Ensemble = known([]facts.ZKMember{{Serving: ptr(false)}, {Serving: ptr(false)}, {}})
		}, StoryWaiting, "ZooKeeper is unreachable.", "0 of 3 ZooKeeper servers are serving requests"},
		{"clients cannot write", cluster.Load, func(in *Input) {
			in.Snapshot.CanaryStats = known(facts.Canary{Stall: 25 * time.Second, LastAck: moment})
			offerPlan(in, rollPlan(cluster.Hybrid, 1))
		}, StoryWaiting, "Producers have been unable to write for 25 s.", "the canary's produce requests are not acknowledged"},
		{"a broker died", cluster.Hybrid, blocked(record.Blocked{Headline: "Broker 2 exited after it was started.", Why: "No space left on device", ToDo: "free the disk"}), StoryStopped, "Broker 2 exited after it was started.", "No space left on device"},
		{"manual action", cluster.Load, func(in *Input) {
			p := rollPlan(cluster.Hybrid, 2)
			p.Steps[0].Actions = []plan.Action{{ID: "start-2", Kind: plan.Start, Node: ptr(int32(2)), Manual: true}}
			startRun(in, p, "roll-2")
			in.State.Run.Actions["start-2"] = record.ActionState{Status: record.Sent, Begun: moment}
			in.Snapshot.Running[2] = known(false)
		}, StoryYourTurn, "Manual action: start broker 2 on b.", "this node is operated manually"},
		{"soak in progress", cluster.DualWrite, func(in *Input) { startRun(in, soak, "soak-end"); in.Clock.Elapsed = 4 * time.Hour }, StoryWorking, "Soak in progress: 4 h of 24 h. All gates pass.", ""},
		{"soak clock paused", cluster.DualWrite, func(in *Input) {
			startRun(in, soak, "soak-end")
			in.Clock.PausedBecause, in.Clock.Held = "canary: stalled", moment
			in.Clock.PausedBy = gates.Reason{Gate: gates.CanaryHealthy, Summary: "stalled"}
			failGate(in, gates.CanaryHealthy, "stalled")
		}, StoryWaiting, "The soak clock has been paused since 12:00 UTC.", strings.TrimSuffix(faultOf(gates.CanaryHealthy), ".") + ": stalled"},
		{"soak reset", cluster.DualWrite, func(in *Input) {
			startRun(in, soak, "soak-end")
			in.Clock.RestartedBecause, in.Clock.Begun = "broker 1 restarted unexpectedly", moment
			in.Clock.ResetBy = gates.Reason{Summary: in.Clock.RestartedBecause}
		}, StoryWorking, "The soak was reset at 12:00 UTC.", "a fault that has since ended (broker 1 restarted unexpectedly)"},
		{"drill in progress", cluster.DualWrite, func(in *Input) { startRun(in, soak, "drill-clean") }, StoryWorking, "Failover drill: migrator is stopping the active controller on purpose.", "it measures the failover, starts the controller again, and checks the quorum"},
		{"controller is down during a drill", cluster.DualWrite, func(in *Input) {
			startRun(in, soak, "drill-clean")
			in.Snapshot.Running[3002] = known(false)
		}, StoryWorking, "Failover drill: migrator is stopping the active controller on purpose.", "it measures the failover, starts the controller again, and checks the quorum"},
		{"controller stays down for minutes during a drill", cluster.DualWrite, func(in *Input) {
			startRun(in, soak, "drill-clean")
			in.State.Run.OpenedAt = in.Now.Add(-3 * time.Minute)
			in.Snapshot.Running[3002] = known(false)
		}, StoryWaiting, "Controller 3002 is down.", "the process is not running"},
		{"finalize plan offered", cluster.DualWrite, func(in *Input) { offerPlan(in, rollPlan(cluster.Finalize, 3001, 3002, 3003)) }, StoryYourTurn, "Ready to finalize the migration. This cannot be reverted.", "the soak and the failover drills have passed"},
		{"finalizing", cluster.DualWrite, func(in *Input) { startRun(in, rollPlan(cluster.Finalize, 3001, 3002, 3003), "roll-2", "roll-1") }, StoryWorking, "Finalizing: restarting controller 2 of 3.", ""},
		{"paused", cluster.Load, func(in *Input) { in.State.Paused, in.State.PausedAt, in.State.PausedBy = true, moment, "anna" }, StoryPaused, "Paused by anna since 12:00 UTC.", ""},
		{"paused in hybrid", cluster.Hybrid, func(in *Input) { in.State.Paused, in.State.PausedAt = true, moment }, StoryPaused, "Paused in hybrid: the brokers run in two different modes.", "the cluster should not stay in this phase"},
		{"revert in progress", cluster.Load, func(in *Input) { startRun(in, revertPlan(""), "drain") }, StoryWorking, "Reverting: waiting for ZooKeeper to catch up with the KRaft metadata log.", ""},
		{"no active controller during a revert", cluster.Load, func(in *Input) {
			startRun(in, revertPlan(""), "follow", "drain", "stop-controllers")
			in.State.Window = &record.Window{Begun: moment.Add(51 * time.Second)}
			in.Snapshot.Quorum = nil
		}, StoryWorking, "Reverting: no active controller for 9 s.", "this is a planned handover of the controller role. Topic creation and leader elections resume when it ends, and migrator alerts if it takes too long"},
		{"revert blocked", cluster.Load, func(in *Input) {
			startRun(in, revertPlan(""), "drain")
			blocked(record.Blocked{Headline: "Broker 2 exited after it was started.", Why: "No space left on device"})(in)
		}, StoryStopped, "Reverting: broker 2 exited after it was started.", "No space left on device"},
		{"journal write failure", cluster.Load, func(in *Input) { in.Broken = "disk full" }, StoryStopped, "migrator cannot write its journal and has stopped this migration.", "disk full"},
		{"finished", cluster.Finalize, func(in *Input) { in.State.Finished = true }, StoryDone, "The cluster runs on KRaft, without ZooKeeper.", ""},
		{"finished with a broker down", cluster.Finalize, func(in *Input) { in.State.Finished = true; in.Snapshot.Running[1] = known(false) }, StoryYourTurn, "Broker 1 is down.", "the process is not running"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			in := threeBrokerInput(tt.at)
			tt.change(&in)
			got := Build(in).Story
			if got.State != tt.state || got.Headline != tt.headline || got.Why != tt.why {
				t.Errorf("got %s %q, reason %q\nwant %s %q, reason %q", got.State, got.Headline, got.Why, tt.state, tt.headline, tt.why)
			}
			if regexp.MustCompile(`/[a-z]+/|[0-9a-f]{12}`).MatchString(got.Headline) {
				t.Errorf("headline %q contains a path or hash", got.Headline)
			}
			if got.ToDo == "" && got.State != StoryWorking && tt.name != "a broker died" && got.State != StoryStopped {
				t.Error("the status summary has no action")
			}
		})
	}
}

func TestStory_ReportsRootCauseOnce(t *testing.T) {
	in := threeBrokerInput(cluster.Load)
	failGate(&in, gates.NoControllerFault, "controller 3001 gives up at a setting", gates.CaughtUp, gates.Restarted, gates.QuorumFormed)
	s := Build(in)
	got := s.Story
	if got.More != 0 || len(s.Problems[0].Hides) != 3 || got.Headline != "The controllers are failing repeatedly." {
		t.Errorf("%q and %d more: %+v", got.Headline, got.More, s.Problems)
	}
}

// The waiting time shown to a paged operator must not include the time in which another plan ran.
func TestStory_ApprovalWaitStartsWhenGatesPass(t *testing.T) {
	in := threeBrokerInput(cluster.Initial)
	in.State.PhaseAt = moment.Add(-time.Hour)
	offerPlan(&in, rollPlan(cluster.Load, 1))
	in.Judgement.Sets = map[string]gates.SetState{phases.EnterKey("load"): {Passing: true, Good: 3, Since: moment.Add(-time.Minute)}}
	if got := Build(in).Story.Since; got == nil || !got.Equal(moment.Add(-time.Minute)) {
		t.Errorf("since %v, want a minute before %v", got, moment)
	}
}
