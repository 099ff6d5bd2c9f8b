package web

import (
	"fmt"
	"net/url"
	"slices"

	"migrator/internal/engine/status"
)

// NodeLink leads to the page of a node.
type NodeLink struct{ Name, URL string }

// maxSuspects are named; the list of nodes has the rest.
const maxSuspects = 3

// suspects are the nodes to look at: those that the first cause names, or the ones of a
// step that stopped.
func suspects(s status.Status) []NodeLink {
	var ids []int32
	switch {
	case len(s.Story.Causes) > 0:
		ids = s.Story.Causes[0].Nodes
	case s.Blocked != nil && s.Step != nil:
		ids = s.Step.Batch
	}
	return nodeLinks(s, ids)
}

func nodeLinks(s status.Status, ids []int32) []NodeLink {
	var out []NodeLink
	for _, n := range s.Nodes {
		if slices.Contains(ids, n.ID) && len(out) < maxSuspects {
			out = append(out, NodeLink{fmt.Sprintf("%s %d", n.Role, n.ID), fmt.Sprintf("/node?name=%s&id=%d", url.QueryEscape(s.Name), n.ID)})
		}
	}
	return out
}
