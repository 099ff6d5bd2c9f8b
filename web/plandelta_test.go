package web

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
)

func planAdding(line string, startsFrom ...string) status.Plan {
	p := status.Plan{Name: "load"}
	for i, before := range startsFrom {
		id := int32(i + 1)
		p.Steps = append(p.Steps, status.StepView{Step: plan.Step{Sentence: "restart a broker",
			Diffs:   []plan.Diff{{Node: id, Unified: "--- a\n+++ b\n@@ -1 +1,3 @@\n broker.id=1\n+unchanged=true\n+" + line + "\n"}},
			Actions: []plan.Action{{Kind: plan.Write, Node: &id, Before: before}}}})
	}
	return p
}

func TestPlanDelta_NamesChangedLinesAndEditedFiles(t *testing.T) {
	got := NewPlanDelta(new(planAdding("port=9093", "a", "b")), planAdding("port=9094", "a", "edited"))
	want := &PlanDelta{Lines: []DiffLine{
		{Kind: "removed", Text: "No longer: +port=9093", Reason: "nodes 1-2"},
		{Kind: "added", Text: "Now: +port=9094", Reason: "nodes 1-2"},
		{Kind: "added", Text: "Now: the properties file has different content", Reason: "node 2"},
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestPlanDelta_NeverImpliesThatNothingChanged(t *testing.T) {
	current := planAdding("port=9093", "a")
	for want, reviewed := range map[string]*status.Plan{"no longer has": nil, "You reviewed the plan initial": {Name: "initial"}, "have changed": &current} {
		if got := NewPlanDelta(reviewed, current); !strings.Contains(got.Note, want) || len(got.Lines) > 0 {
			t.Errorf("got %+v, want a note with %q", got, want)
		}
	}
}
