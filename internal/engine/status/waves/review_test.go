package waves

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// offering has its own hosts, broker IDs, cluster ID and ZooKeeper.
func offering(name string, first, brokers int32) status.Status {
	s := status.Status{Name: name, ClusterID: new("id-of-" + name), RunStatus: status.NeedsApproval, Plan: &status.Plan{Name: "hybrid", Phase: cluster.Hybrid, Digest: "digest-" + name}}
	s.Story = status.Story{State: status.StoryYourTurn, Act: &status.Act{Verb: "advance"}}
	s.CommandTable = commands.Table{{Name: commands.FleetApprove, Possible: true, Suggested: true}}
	for id := first; id < first+brokers; id++ {
		host := fmt.Sprintf("kafka%d.%s", id, name)
		s.Nodes = append(s.Nodes, status.Node{ID: id, Role: cluster.Broker, Host: host})
		s.Plan.Steps = append(s.Plan.Steps, status.StepView{Step: plan.Step{ID: host, Kind: plan.Roll, Batch: []int32{id},
			Diffs:   []plan.Diff{{Node: id, Host: host, Unified: fmt.Sprintf("+node.id=%d\n-zookeeper.connect=zk/%s\n+listeners=SSL://%s:9092\n", id, name, host)}},
			Actions: []plan.Action{{Kind: plan.Start, Node: new(id), Argv: []string{"start", fmt.Sprint("kafka@", id), "3.9.2", *s.ClusterID}}}}})
	}
	return s
}

func TestReview_GroupsClustersThatDifferOnlyInSizeAndAddresses(t *testing.T) {
	a, b := offering("a", 1, 3), offering("b", 101, 9)
	a.Plan.Steps[0].Warnings, b.Plan.Steps[0].Warnings = []string{"both", "2 s"}, []string{"both", "9 s"}
	r := NewReview([]status.Status{a, b})
	if len(r.Groups) != 1 || r.Groups[0].Outlier || !slices.Equal(r.Groups[0].Changes.Warnings, []string{"both"}) {
		t.Fatalf("%+v", r.Groups)
	}
	if got := r.Members()[1]; got.Digest != "digest-b" || !slices.Equal(got.Warnings, []string{"9 s"}) || !slices.Equal(got.Values, []string{"zookeeper.connect=zk/b"}) {
		t.Errorf("%+v", got)
	}
}

func TestReview_PutsAnyOtherDifferenceFirst(t *testing.T) {
	every := func(change func(*plan.Step)) func(*status.Plan) {
		return func(p *status.Plan) {
			for i := range p.Steps {
				change(&p.Steps[i].Step)
			}
		}
	}
	for difference, change := range map[string]func(*status.Plan){
		"+min.insync.replicas=1": every(func(s *plan.Step) { s.Diffs[0].Unified += "+min.insync.replicas=1\n" }),
		"broker 2":               func(p *status.Plan) { p.Steps[1].Diffs[0].Unified += "-log.dirs=/data\n" },
		"reboot":                 func(p *status.Plan) { p.Steps[2].Step.Actions[0].Argv[0] = "reboot" },
		"3.9.1":                  every(func(s *plan.Step) { s.Actions[0].Argv[2] = "3.9.1" }),
		"scratch-0":              func(p *status.Plan) { p.Steps[0].Impact = []string{"scratch-0"} },
		"a warning":              func(p *status.Plan) { p.Steps[0].Warnings = []string{"a warning"} },
		"in batches":             func(p *status.Plan) { p.Steps[0].Batch = []int32{1, 2} },
		"manual":                 func(p *status.Plan) { p.Steps[0].Step.Actions[0].Manual = true },
		"hybrid":                 func(p *status.Plan) { p.Name = "load" },
	} {
		odd := offering("odd", 1, 3)
		change(odd.Plan)
		groups := NewReview([]status.Status{offering("a", 1, 3), offering("b", 1, 3), odd}).Groups
		if len(groups) != 2 || groups[0].Clusters[0].Name != "odd" || groups[1].Outlier || !strings.Contains(strings.Join(groups[0].Differences, "\n"), difference) {
			t.Errorf("%s: %+v", difference, groups)
		}
	}
}

func TestReview_ExcludesClustersThatNeedIndividualAttention(t *testing.T) {
	for name, change := range map[string]func(*status.Status){
		"impossible": func(s *status.Status) { s.CommandTable = nil },
		"problem": func(s *status.Status) {
			s.Story = status.Story{Problem: status.NodeDown, Headline: "Broker 1 is down."}
		},
		"reverted": func(s *status.Status) { s.Reversed = true },
		"canceled": func(s *status.Status) {
			s.Plan.Name, s.Plan.Phase, s.Canceled = "finalize", cluster.Finalize, &status.Canceled{}
		},
	} {
		s := offering(name, 1, 3)
		change(&s)
		if r := NewReview([]status.Status{s}); len(r.Groups) > 0 || len(r.Excluded) != 1 || List([]status.Status{s})[0].Approvable > 0 {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestReview_DigestCoversEachPlan(t *testing.T) {
	digest := func(all ...status.Status) string { return NewReview(all).Digest }
	a, b, changed := offering("a", 1, 3), offering("b", 1, 3), offering("b", 1, 3)
	changed.Plan.Digest = "other"
	if both := digest(a, b); both != digest(b, a) || both == digest(a) || both == digest(a, changed) {
		t.Error("the digest must depend on the plans, and not on their order")
	}
}

func TestMatches_RequiresEveryWord(t *testing.T) {
	for search, want := range map[string]bool{"": true, " PAY ": true, "kafka2.pay approval": true, "pay blocked": false} {
		if Matches(offering("payments", 1, 3), search) != want {
			t.Errorf("%q: want %t", search, want)
		}
	}
}
