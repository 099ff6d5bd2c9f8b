package status

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// restartOfADeadBroker has its actions in the given states.
func restartOfADeadBroker(actions map[string]record.ActionState) Input {
	in, p, id := threeBrokerInput(cluster.Hybrid), rollPlan(cluster.Hybrid, 3), int32(3)
	p.Steps[0].Done = []string{gates.Running}
	for _, kind := range []plan.ActionKind{plan.Stop, plan.Write, plan.Start} {
		p.Steps[0].Actions = append(p.Steps[0].Actions, plan.Action{ID: string(kind), Kind: kind, Node: &id})
	}
	startRun(&in, p, "roll-3")
	in.State.Run.Actions, in.Snapshot.Running[id], in.Now = actions, known(false), moment.Add(5*time.Minute)
	delete(in.Snapshot.API, id)
	in.Judgement.Verdicts = []gates.Judged{{Verdict: gates.Verdict{Gate: gates.Running, Result: gates.Fail},
		Sets: []string{gates.StepKey("roll-3", "done")}}}
	return in
}

func TestStory_ADelayedStartIsNoExit(t *testing.T) {
	s := Build(restartOfADeadBroker(map[string]record.ActionState{"stop": {Status: record.Done, Begun: moment}}))
	if s.Story.Problem != StepSlow || s.Has(gates.Running) || !strings.Contains(s.Story.Why, "start is not complete") {
		t.Errorf("%+v", s.Story)
	}
}

func TestStory_AnExitedBrokerIsDownWhateverItsStopReported(t *testing.T) {
	in := restartOfADeadBroker(map[string]record.ActionState{"stop": {Status: record.NotBegun, Failures: 1}})
	in.State.Blocked = &record.BlockedState{Blocked: record.Blocked{Step: "roll-3",
		Headline: "Broker 3 did not stop.", Why: "the disk is full"}}
	s := Build(in)
	if s.Story.Headline != "Broker 3 is down." || strings.Contains(s.Story.Why, "did not stop") || !strings.Contains(s.Story.Why, "disk") {
		t.Errorf("%+v", s.Story)
	}
}
