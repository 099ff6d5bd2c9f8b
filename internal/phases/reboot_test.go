package phases

import (
	"slices"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/revert"
)

// Controllers must be enabled at boot, or two successive reboots cost the quorum its majority. A
// revert must disable them again.
func TestControllers_StartAtBootUntilReverted(t *testing.T) {
	in := inputs(cluster.Initial, atRest())
	for i, n := range in.Migration.Nodes {
		if n.Role == cluster.Controller {
			in.Migration.Nodes[i].Commands.Enable, in.Migration.Nodes[i].Commands.Disable = []string{"enable"}, []string{"disable"}
		}
	}
	in.Migration.Nodes[len(in.Migration.Nodes)-1].Access.Kind = config.Manual
	stages := func(p plan.Plan, kind plan.ActionKind) (out []int) {
		for _, s := range p.Steps {
			for _, a := range s.Actions {
				if a.Kind == kind {
					out = append(out, a.Stage)
				}
			}
		}
		return out
	}
	forward, err := planner.Build(in)
	if err != nil {
		t.Fatal(err)
	}
	if got := stages(forward.Plan, plan.Enable); !slices.Equal(got, []int{1, 1, 2}) {
		t.Errorf("enabled in stages %v, want before the start, or with the start for a manual node", got)
	}
	in.Snapshot, in.Plan = loaded(), catalog.RevertTo(cluster.Initial)
	store := built(t, cluster.Load, provisioned()).Contents
	backward, _, err := revert.Build(revert.Inputs{Inputs: in, State: migrated(t).s, Content: func(sha string) ([]byte, error) { return store[sha], nil }})
	if err != nil {
		t.Fatal(err)
	}
	if got := stages(backward.Plan, plan.Disable); !slices.Equal(got, []int{4, 4, 4}) {
		t.Errorf("disabled in stages %v, want after all controllers are stopped", got)
	}
}
