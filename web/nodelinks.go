package web

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"migrator/internal/engine/status"
)

// NodeLink links to a node's page.
type NodeLink struct {
	ID        int32
	Name, URL string
}

// maxNodeLinks limits the nodes that a problem links to. The node list shows the rest.
const maxNodeLinks = 3

// remedyLinks lead to the first action. If that is to restore a file, they lead to each node's.
func remedyLinks(s status.Status) (out []NodeLink) {
	for i, r := range s.Actions() {
		if r.Command == nil || i > 0 && r.Command.Verb != "file" {
			break
		}
		if link := remedyLink(s, *r.Command); link != nil {
			out = append(out, *link)
		}
		if r.Command.Verb != "file" {
			break
		}
	}
	return out
}

// remedyLink is the dashboard's counterpart of the command that a problem offers, if it has one.
func remedyLink(s status.Status, command status.Act) *NodeLink {
	link := &NodeLink{Name: command.Label}
	pages := map[string]string{"quorum": "/quorum", "gates": "/checks", "compare": "/checks", "journal": "/journal", "preflight": "/preflight"}
	if page, ok := pages[command.Verb]; ok {
		link.URL = page + "?name=" + url.QueryEscape(s.Name)
		return link
	}
	if command.Verb == "accept" {
		link.URL = overrideURL(s.Name, command.Gate)
		return link
	}
	if command.Verb == "revert" {
		link.URL = RevertURL(s.Name, command.To)
		return link
	}
	if kind, ok := strings.CutPrefix(command.Verb, "node-"); ok {
		link.URL = nodePlanURL(s.Name, kind, command.Node)
		return link
	}
	for _, n := range s.Nodes {
		if command.Verb == "file" && fmt.Sprint(n.ID) == command.Node {
			link.URL = n.Restore
			return link
		}
	}
	return nil
}

func nodeLinks(s status.Status, ids []int32) []NodeLink {
	var out []NodeLink
	for _, n := range s.Nodes {
		if slices.Contains(ids, n.ID) && len(out) < maxNodeLinks {
			out = append(out, NodeLink{n.ID, fmt.Sprintf("%s %d", n.Role, n.ID), nodeURL(s.Name, n.ID)})
		}
	}
	return out
}

func nodeURL(name string, id int32) string {
	return fmt.Sprintf("/node?name=%s&id=%d", url.QueryEscape(name), id)
}
