package status

import (
	"io/fs"
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/record"
)

// Gates for controllers that are not provisioned yet must not be listed as causes.
func TestBuild_GateOfLaterPlanIsNotACause(t *testing.T) {
	in := threeBrokerInput(cluster.Initial)
	for gate, set := range map[string]string{gates.QuorumFormed: phases.EnterKey("load"), gates.NoOffline: phases.EnterKey("initial")} {
		in.Judgement.Verdicts = append(in.Judgement.Verdicts, gates.Judged{Verdict: gates.Verdict{Gate: gate, Result: gates.Fail, Evidence: "x"}, Sets: []string{set}})
	}
	s := Build(in)
	for _, g := range s.Gates {
		if g.Later != (g.Name == gates.QuorumFormed) {
			t.Errorf("%s: later %v", g.Name, g.Later)
		}
	}
	if s.Story.More != 0 || s.Story.CauseID != gates.NoOffline {
		t.Errorf("story %+v", s.Story)
	}
}

func TestBuild_UnprovisionedNodeIsIdle(t *testing.T) {
	for phase, idle := range map[cluster.Phase]bool{cluster.Initial: true, cluster.DualWrite: false} {
		in := threeBrokerInput(phase)
		in.Snapshot.Running[3001] = known(false)
		s := Build(in)
		i := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.ID == 3001 })
		if s.Nodes[i].Idle != idle || s.Nodes[0].Idle {
			t.Errorf("%s: controller idle %v, broker idle %v", phase, s.Nodes[i].Idle, s.Nodes[0].Idle)
		}
	}
}

func TestAhead_ListsEachGateOnce(t *testing.T) {
	load := cluster.Load
	planByGate := map[string]string{}
	for _, a := range (Status{Phase: &load, Gates: []Gate{{Name: gates.Parity}}}).Ahead() {
		for _, g := range a.Gates {
			if planByGate[g.Name] != "" || g.Name == gates.Parity {
				t.Errorf("gate %s of plan %s is already listed", g.Name, a.Plan)
			}
			planByGate[g.Name] = a.Plan
		}
	}
	if planByGate[gates.SoakWhole] != "finalize" || planByGate[gates.AllKRaft] != "dual-write" {
		t.Errorf("%v", planByGate)
	}
}

// A restarting node is briefly unregistered, which must not be reported as a problem.
func TestStory_RestartInProgressIsNotACause(t *testing.T) {
	in := threeBrokerInput(cluster.Load)
	startRun(&in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
	in.Decision = phases.Decision{Verb: phases.Wait, Why: "restarted fail"}
	in.Judgement.Verdicts = []gates.Judged{{Verdict: gates.Verdict{Gate: gates.Restarted, Result: gates.Fail}, Sets: []string{gates.StepKey("roll-2", "done")}}}
	in.Now = in.State.Run.OpenedAt.Add(time.Second)
	if got := Build(in).Story; got.State != StoryWorking || got.Headline != "Restarting broker 2 (2 of 3)." {
		t.Errorf("after a second: %+v", got)
	}
	in.Now = in.State.Run.OpenedAt.Add(2 * time.Minute)
	if got := Build(in).Story; got.State != StoryWaiting || got.CauseID == "" {
		t.Errorf("after two minutes: %+v", got)
	}
}

// A broker that dies while no plan is running must be reported as down, not as a mismatch with
// migrations.yaml.
func TestStory_ReportsBrokerDownBetweenPlans(t *testing.T) {
	in := threeBrokerInput(cluster.Initial)
	in.Snapshot.Running[2] = known(false)
	in.State.Blocked = &record.BlockedState{Blocked: record.Blocked{Gate: gates.Inventory, What: "inventory: in migrations.yaml but not in /brokers/ids: 2", ToDo: "correct migrations.yaml"}}
	const down = "Broker 2 is down."
	if got := Build(in).Story; got.State != StoryStopped || got.Headline != down || got.ToDo != "Start broker 2 without changing its configuration. The block then ends automatically." || got.Act.Verb != "retry" {
		t.Errorf("%+v", got)
	}
	in.State.Blocked.Gate = gates.ClusterID
	if got := Build(in).Story; got.Headline == down {
		t.Error("the headline reports the stopped broker instead of the blocking gate")
	}
}

// If a tool such as Ansible overwrites a properties file, the previous content must be available.
func TestRestores_OffersOnlyOverwrittenFiles(t *testing.T) {
	in := threeBrokerInput(cluster.Load)
	in.State.Nodes = record.Nodes{1: {File: "0ur5"}, 2: {File: "c0ffee"}, 3: {File: "abc"}}
	in.Snapshot.Files = map[int32]facts.Fact[facts.File]{1: known(facts.File{Exists: true, SHA256: "0ur5"}), 2: known(facts.File{Exists: true, SHA256: "7he1rs"})}
	unstored := func(string) ([]byte, error) { return nil, fs.ErrNotExist }
	in.Edits = phases.Edits(in.State, in.Snapshot, in.State.Nodes.Files(), unstored, nil)
	if !in.Restores("c0ffee") || in.Restores("0ur5") || in.Restores("abc") || in.Restores("") {
		t.Error("want only the overwritten file to be restorable")
	}
	for _, n := range Build(in).Nodes {
		if want := map[int32]string{2: "/api/v1/migrations/" + in.Name + "/files/c0ffee"}[n.ID]; n.Restore != want {
			t.Errorf("node %d: %q, want %q", n.ID, n.Restore, want)
		}
	}
	startRun(&in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
	in.Edits = phases.Edits(in.State, in.Snapshot, in.State.Nodes.Files(), unstored, nil)
	if in.Restores("c0ffee") {
		t.Error("a file that the current step writes is treated as overwritten")
	}
}
