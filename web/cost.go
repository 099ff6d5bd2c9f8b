package web

import (
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// Cost is what a plan takes from those who use the cluster.
type Cost struct {
	Line    string   // restarts and time
	Offline []string // partitions that nobody can use for a while
	Gap     bool     // for some seconds no controller acts
}

func cost(p status.Plan, nodes []status.Node) Cost {
	out := Cost{}
	starts, seconds, open := map[string]int{}, 0.0, false
	for _, st := range p.Steps {
		for _, id := range st.Batch {
			switch {
			case !does(st.Step, id, plan.Start):
			case does(st.Step, id, plan.Stop):
				starts[string(roleOf(nodes, id))+" restart"]++
			default:
				starts[string(roleOf(nodes, id))+" start"]++
			}
		}
		if st.Expected != nil {
			seconds += st.Share()
		} else {
			open = true
		}
		for _, partition := range st.Impact {
			if !slices.Contains(out.Offline, partition) {
				out.Offline = append(out.Offline, partition)
			}
		}
		out.Gap = out.Gap || st.Kind == plan.Follow
	}
	var parts []string
	for _, what := range slices.Sorted(maps.Keys(starts)) {
		parts = append(parts, counted(starts[what], what))
	}
	if len(parts) == 0 {
		parts = []string{"No restart"}
	}
	if seconds > 0 {
		parts = append(parts, "about "+status.Lasting(seconds))
	}
	out.Line = strings.Join(parts, ", ")
	if open {
		out.Line += ", plus waiting"
	}
	return out
}

func does(st plan.Step, id int32, kind plan.ActionKind) bool {
	return slices.ContainsFunc(st.Actions, func(a plan.Action) bool { return a.Kind == kind && a.Node != nil && *a.Node == id })
}

func roleOf(nodes []status.Node, id int32) cluster.Role {
	i := slices.IndexFunc(nodes, func(n status.Node) bool { return n.ID == id })
	if i < 0 {
		return cluster.Broker
	}
	return nodes[i].Role
}

func counted(n int, what string) string {
	return humanize.Thousands(n) + " " + humanize.Plural(n, what, what+"s")
}
