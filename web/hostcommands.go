package web

import (
	"cmp"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
	"migrator/internal/phases/diffgroup"
	"migrator/internal/phases/plan"
)

// HostCommand is a command that a plan runs.
type HostCommand struct {
	Kind        plan.ActionKind
	Where, Line string
	Others      int // nodes that run it too, with their own ID and host
	argv        []string
	node        plan.Diff
}

// maxHostCommands bounds the work and the page if every node has its own commands.
const maxHostCommands = 20

// hostCommands lists each distinct command once, so that a node with a different one stands out.
func hostCommands(steps []status.StepView, nodes []status.Node) []HostCommand {
	var out []HostCommand
	for _, step := range steps {
		for _, a := range step.Step.Actions {
			if len(a.Argv) == 0 {
				continue
			}
			var node plan.Diff
			if i := slices.IndexFunc(nodes, func(n status.Node) bool { return a.Node != nil && n.ID == *a.Node }); i >= 0 {
				node = plan.Diff{Node: nodes[i].ID, Host: nodes[i].Host}
			}
			same := slices.IndexFunc(out, func(c HostCommand) bool {
				return c.Kind == a.Kind && a.Node != nil && slices.EqualFunc(c.argv, a.Argv, func(x, y string) bool { return x == y || diffgroup.ForNode(x, c.node, node) == y })
			})
			if same >= 0 {
				out[same].Others++
				continue
			}
			if len(out) == maxHostCommands {
				return append(out, HostCommand{Kind: "to list the others", Line: "migrator plan --json"})
			}
			out = append(out, HostCommand{Kind: a.Kind, Where: cmp.Or(node.Host, a.Server), Line: cmdline.Join(a.Argv), argv: a.Argv, node: node})
		}
	}
	return out
}
