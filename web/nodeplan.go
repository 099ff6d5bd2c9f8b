package web

import (
	"net/url"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
)

var nodePlanButtons = map[string]string{"restart": "Restart", "restore": "Restore", "accept": "Accept"}

// HasNodePlanPage reports whether the dashboard can approve the plan of this node command.
func HasNodePlanPage(kind string) bool { return nodePlanButtons[kind] != "" }

// NewNodePlanPage shows the plan of a node command.
func NewNodePlanPage(s status.Status, kind, node string, p *status.Plan, why string, notice *Notice, now time.Time) PlanPage {
	out := newPlanPage(s, "/change", p, notice, now)
	out.Again, out.Missing, out.Why = nodePlanURL(s.Name, kind, node), "This is not possible at the moment.", why
	if p != nil {
		argv := []string{"migrator", "node", kind, s.Name, "--digest", shortDigest(p)}
		if node != "" {
			argv = append(argv, "--node", node)
		}
		out.ask(Approval{Verb: "node", Button: nodePlanButtons[kind], Basis: p.Basis,
			Fields: map[string]string{"kind": kind, "node": node}, Command: cmdline.Join(argv)})
	}
	return out
}

func nodePlanURL(name, kind, node string) string {
	return "/change?" + url.Values{"name": {name}, "kind": {kind}, "node": {node}}.Encode()
}
