package main

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"migrator/internal/kafka/facts"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/diagnosis"
	"migrator/internal/recovery/quorumread"
)

func expectQuorumText(t *testing.T, text string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(text, phrase) {
			t.Errorf("no %q in:\n%s", phrase, text)
		}
	}
}

func healthyObservation() quorum.Observation {
	o := quorum.Observation{Moves: true, Kind: "dynamic", Brokers: []quorum.Broker{{ID: 7, State: quorum.Follows}, {ID: 8, State: quorum.Follows}}}
	answer := facts.Quorum{IsLeader: true, Leader: 1, Epoch: 2, HighWatermark: 50}
	for id := int32(1); id <= 3; id++ {
		o.Controllers = append(o.Controllers, quorum.Controller{ID: id, Voter: true, Reach: quorum.Answers})
		answer.Voters = append(answer.Voters, facts.Replica{ID: id, LogEndOffset: 50})
	}
	o.Controllers[0].Answer = answer
	return o
}

func TestQuorumStatus_Text(t *testing.T) {
	majority := func(reach quorum.Reach, disk quorum.Disk, witnesses ...int32) func(*quorum.Observation) {
		return func(o *quorum.Observation) {
			o.Moves, o.Witnesses = false, witnesses
			for i := range int32(2) {
				o.Controllers[i] = quorum.Controller{ID: i + 1, Voter: true, Reach: reach, Disk: disk}
			}
		}
	}
	for _, c := range []struct {
		change func(*quorum.Observation)
		want   []string
	}{
		{func(*quorum.Observation) {}, []string{"HEALTHY", "3 alive / 2 needed / 3 configured", "; dynamic", "2 of 2 running KRaft brokers follow"}},
		{func(o *quorum.Observation) { o.Brokers[0].State = quorum.NotFetching }, []string{"DEGRADED", "The quorum commits, but broker 7", "1 of 2 running"}},
		{func(o *quorum.Observation) { o.Controllers = append(o.Controllers, quorum.Controller{ID: 4}) }, []string{"DEGRADED", "controller 4 cannot vote"}},
		{func(o *quorum.Observation) { o.Controllers[1].Answer = facts.Quorum{IsLeader: true, Leader: 2} }, []string{"TWO LEADERS", "migrator quorum rejoin payments"}},
		{func(o *quorum.Observation) { o.Dropped = "evidence" }, []string{"HISTORY CUT", "Do not start or restart any controller", "stop all controllers"}},
		{majority(quorum.Hung, ""), []string{"WEDGED", "Never force"}},
		{majority(quorum.Refused, quorum.HasLog), []string{"MAJORITY STOPPED", "nothing is lost"}},
		{majority(quorum.Refused, ""), []string{"MAJORITY DOWN", "First try to bring back controllers 1, 2:"}},
		{majority(quorum.Silent, ""), []string{"MAJORITY SILENT"}},
		{majority(quorum.Refused, quorum.NoLog), []string{"MAJORITY LOST"}},
		{majority(quorum.Refused, "", 7), []string{"UNKNOWN", "the quorum is committing"}},
	} {
		o := healthyObservation()
		c.change(&o)
		doc := healthDoc{diagnosis.Checker{Selector: []string{"payments"}}.Compare(quorum.Judge(o), nil)}
		expectQuorumText(t, doc.text(), c.want...)
		if !slices.Equal(doc.Witnesses, o.Witnesses) {
			t.Errorf("witnesses %v, want %v", doc.Witnesses, o.Witnesses)
		}
	}
}

type forkedBrokers struct{}

func (forkedBrokers) Health(context.Context) (quorum.Health, error) {
	return quorum.Judge(healthyObservation()), nil
}

func (forkedBrokers) Forks(context.Context, quorum.Health) (quorumread.Forks, error) {
	return quorumread.Forks{Found: []recovery.Fork{{Node: 6}, {Node: 7, Running: true}}}, nil
}

func TestQuorumStatus_TextOfForks(t *testing.T) {
	result, err := diagnosis.Checker{Source: forkedBrokers{}, Selector: []string{"payments"}}.Diagnose(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	doc := healthDoc{result}
	expectQuorumText(t, doc.text(), "DEGRADED", "Do not start broker 6", "Broker 7 runs on a forked history", "migrator quorum rejoin payments")
}

func TestQuorumInspect_TextOfALogInUse(t *testing.T) {
	expectQuorumText(t, inspectDoc{Folders: []quorum.Inspected{{Dir: "/data"}}, InUse: []string{"/data"}}.text(), "IN USE")
}

func TestQuorumRejoin_TextOfAPlan(t *testing.T) {
	show := func(p recovery.Plan) string {
		var out strings.Builder
		r := repair{cmd: &cobra.Command{}}
		r.cmd.SetOut(&out)
		if err := r.printPlan(p); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	expectQuorumText(t, show(recovery.Plan{}), "no controller to add")
	p := recovery.Plan{Steps: []recovery.Step{{Text: "a step", Diff: "+key=value\n"}}, Found: []string{"a finding"}, Price: []string{"a consequence"}, Left: []string{"a task"},
		Held: []recovery.Held{{Node: 2, Note: "a note", Changes: []string{"a change"}}}}
	expectQuorumText(t, show(p), "a step", "+key=value", "a finding", "a consequence", "a task", "Node 2", "a note", "a change")
}

func TestQuorumProbe_TextWithoutALeader(t *testing.T) {
	q := newLostQuorum(t)
	q.run(q.args("probe", "--within", "1ms"), 1, "not ready: unknown")
}
