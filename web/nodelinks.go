package web

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"migrator/internal/base/lists"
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
	query := "?name=" + url.QueryEscape(s.Name)
	node, _ := lists.Find(s.Nodes, func(n status.Node) bool { return fmt.Sprint(n.ID) == command.Node })
	target := map[string]string{
		"quorum": "/quorum" + query, "gates": "/checks" + query, "compare": "/checks" + query, "journal": "/journal" + query,
		"preflight": "/preflight" + query, "accept": overrideURL(s.Name, command.Gate), "revert": RevertURL(s.Name, command.To),
		"file": node.Restore,
	}[command.Verb]
	if kind, ok := strings.CutPrefix(command.Verb, "node-"); ok {
		target = nodePlanURL(s.Name, kind, command.Node)
	}
	if target == "" {
		return nil
	}
	return &NodeLink{Name: command.Label, URL: target}
}

func nodeLinks(s status.Status, ids []int32) []NodeLink {
	nodes := lists.Filter(s.Nodes, func(n status.Node) bool { return slices.Contains(ids, n.ID) })
	return lists.Map(lists.First(nodes, maxNodeLinks), func(n status.Node) NodeLink {
		return NodeLink{n.ID, fmt.Sprintf("%s %d", n.Role, n.ID), nodeURL(s.Name, n.ID)}
	})
}

func nodeURL(name string, id int32) string {
	return fmt.Sprintf("/node?name=%s&id=%d", url.QueryEscape(name), id)
}
