package web

import (
	"net/url"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
)

// NodePlanPage shows a restart or edited files for approval.
type NodePlanPage struct {
	Still
	Kind, Node      string
	Heading, Button string
	Plan            *PlanView // nil if the command is rejected
	Why             string
	Command         string
}

// NewNodePlanPage shows the plan of `migrator node restart` or `migrator node accept`.
func NewNodePlanPage(s status.Status, kind, node string, p *status.Plan, why string, notice *Notice, now time.Time) NodePlanPage {
	out := NodePlanPage{Still: newSubpage(s, "/change", notice, now), Kind: kind, Node: node, Heading: "Restart nodes", Button: "Restart", Plan: planView(p, s.Nodes), Why: why}
	out.Again = nodePlanURL(s.Name, kind, node)
	if kind == "accept" {
		out.Heading, out.Button = "Accept edited files", "Accept"
	}
	if p != nil {
		argv := []string{"migrator", "node", kind, s.Name, "--digest", p.Digest}
		if node != "" {
			argv = append(argv, "--node", node)
		}
		out.Command = cmdline.Join(argv)
	}
	return out
}

// ForApproval is nil if the command is rejected.
func (p NodePlanPage) ForApproval() *PlanView { return p.Plan }

func nodePlanURL(name, kind, node string) string {
	return "/change?" + url.Values{"name": {name}, "kind": {kind}, "node": {node}}.Encode()
}
