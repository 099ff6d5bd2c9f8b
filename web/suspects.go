package web

import (
	"fmt"
	"net/url"
	"slices"

	"migrator/internal/engine/status"
)

// NodeLink leads to the page of a node.
type NodeLink struct {
	ID        int32
	Name, URL string
}

// maxSuspects are named; the list of nodes has the rest.
const maxSuspects = 3

// suspects are the nodes to look at: those that the first cause names, or the ones of a
// step that stopped.
func suspects(s status.Status) []NodeLink {
	var ids []int32
	switch {
	case s.Blocked != nil && s.Step != nil && len(s.Step.Batch) > 0 && s.Critical() && s.Story.Headline != s.Conditions[0].Headline:
		ids = s.Step.Batch // the banner keeps the text of the block
	case len(s.Conditions) > 0 && len(s.Conditions[0].Nodes) > 0:
		ids = s.Conditions[0].Nodes
	case s.Story.ToDo == "nothing":
	case len(s.Story.Causes) > 0 && len(s.Story.Causes[0].Nodes) > 0:
		ids = s.Story.Causes[0].Nodes
	case s.Step != nil && (s.Blocked != nil || s.Story.Act != nil && s.Story.Act.Verb == "log"):
		ids = s.Step.Batch
	}
	return nodeLinks(s, ids)
}

func nodeLinks(s status.Status, ids []int32) []NodeLink {
	var out []NodeLink
	for _, n := range s.Nodes {
		if slices.Contains(ids, n.ID) && len(out) < maxSuspects {
			out = append(out, NodeLink{n.ID, fmt.Sprintf("%s %d", n.Role, n.ID), nodeURL(s.Name, n.ID)})
		}
	}
	return out
}

func nodeURL(name string, id int32) string {
	return fmt.Sprintf("/node?name=%s&id=%d", url.QueryEscape(name), id)
}
