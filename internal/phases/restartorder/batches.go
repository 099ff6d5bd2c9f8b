// Package restartorder decides in which order a rolling restart takes the nodes. Batches
// groups them when the plan is built. NextStep picks a batch from the current facts,
// with the active controller last, and GoesAhead lets a batch pass one that must wait.
// Widen and Meter size the batches of an adaptive rolling restart. The package is pure.
package restartorder

import (
	"cmp"
	"slices"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// Batches groups the nodes of a role, individually or by rack as migrations.yaml specifies. Either
// way, the gates before each batch check its actual partitions. Controllers always restart one at a
// time.
func Batches(m config.Migration, snap facts.Snapshot, role cluster.Role) [][]config.Node {
	var nodes []config.Node
	for _, n := range m.Nodes {
		if n.Role == role {
			nodes = append(nodes, n)
		}
	}
	slices.SortFunc(nodes, func(a, c config.Node) int { return cmp.Compare(a.ID, c.ID) })
	var out [][]config.Node
	if role == cluster.Controller || m.Roll.Batch != "rack" {
		for _, n := range nodes {
			out = append(out, []config.Node{n})
		}
		return out
	}
	racks := Racks(m, snap)
	slices.SortStableFunc(nodes, func(a, c config.Node) int { return cmp.Compare(racks[a.ID], racks[c.ID]) })
	if m.Roll.First == "node" && len(nodes) > 0 {
		out = append(out, nodes[:1])
		nodes = nodes[1:]
	}
	for i := 0; i < len(nodes); {
		j := i + 1
		for j < len(nodes) && racks[nodes[j].ID] == racks[nodes[i].ID] && racks[nodes[i].ID] != "" && (m.Roll.MaxNodes == 0 || j-i < m.Roll.MaxNodes) {
			j++
		}
		out = append(out, nodes[i:j])
		i = j
	}
	return out
}

// Racks returns each broker's registered rack, or its configured rack if no registration is known.
func Racks(m config.Migration, snap facts.Snapshot) map[int32]string {
	racks := map[int32]string{}
	for _, n := range m.Inventory().Brokers {
		racks[n.ID] = n.Rack
	}
	if regs, ok := snap.Registered.Get(); ok {
		for _, r := range regs {
			racks[r.ID] = r.Rack
		}
	}
	if l, ok := snap.Log.Get(); ok {
		for id, br := range l.Image.Brokers {
			if br.Rack != nil {
				racks[id] = *br.Rack
			}
		}
	}
	return racks
}
