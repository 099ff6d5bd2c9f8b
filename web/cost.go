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

// Cost is a plan's impact on the cluster's clients.
type Cost struct {
	Line    string   // the number of restarts and the duration
	Offline []string // partitions that are temporarily unavailable
	Gap     bool     // there is no active controller for several seconds
}

func planCost(p status.Plan, nodes []status.Node) Cost {
	out := Cost{}
	starts, seconds, openEnded := map[string]int{}, 0.0, false
	for _, st := range p.Steps {
		for _, id := range st.Batch {
			switch {
			case !hasAction(st.Step, id, plan.Start):
			case hasAction(st.Step, id, plan.Stop):
				starts[string(roleOf(nodes, id))+" restart"]++
			default:
				starts[string(roleOf(nodes, id))+" start"]++
			}
		}
		if st.Expected != nil {
			seconds += st.Share()
		} else {
			openEnded = true
		}
		for _, partition := range st.Impact {
			if !slices.Contains(out.Offline, partition) {
				out.Offline = append(out.Offline, partition)
			}
		}
		out.Gap = out.Gap || st.Kind == plan.Follow
	}
	var parts []string
	for _, noun := range slices.Sorted(maps.Keys(starts)) {
		parts = append(parts, counted(starts[noun], noun))
	}
	if len(parts) == 0 {
		parts = []string{"No restart"}
	}
	if seconds > 0 {
		parts = append(parts, "about "+status.Lasting(seconds))
	}
	out.Line = strings.Join(parts, ", ")
	if openEnded {
		out.Line += ", plus waiting"
	}
	return out
}

func hasAction(st plan.Step, id int32, kind plan.ActionKind) bool {
	return slices.ContainsFunc(st.Actions, func(a plan.Action) bool { return a.Kind == kind && a.Node != nil && *a.Node == id })
}

func roleOf(nodes []status.Node, id int32) cluster.Role {
	i := slices.IndexFunc(nodes, func(n status.Node) bool { return n.ID == id })
	if i < 0 {
		return cluster.Broker
	}
	return nodes[i].Role
}

func counted(n int, noun string) string {
	return humanize.Thousands(n) + " " + humanize.Plural(n, noun, noun+"s")
}
