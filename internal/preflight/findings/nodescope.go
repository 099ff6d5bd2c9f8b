package findings

import (
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// nodeScope attributes items and gaps to nodes. A check must use it if it reads Survey.Machines or
// Survey.Trusts, so that the service inspects those hosts again, and if its row has Plan set.
type nodeScope struct {
	l     *look
	nodes []config.Node
}

func (l *look) about(nodes ...config.Node) nodeScope { return nodeScope{l, nodes} }

func (s nodeScope) found(where, seen, fix string) {
	s.l.found(where, seen, fix)
	item := &s.l.items[len(s.l.items)-1]
	for _, n := range s.nodes {
		item.nodes = append(item.nodes, n.ID)
	}
	s.l.concerns(s.nodes...)
}

func (s nodeScope) unsure(cause, how string) {
	s.l.unsure(cause, how)
	s.l.concerns(s.nodes...)
}

// concerns attributes the finding as a whole to nodes.
func (l *look) concerns(nodes ...config.Node) {
	for _, n := range nodes {
		l.nodes = append(l.nodes, n.ID)
	}
}

func nodeNames(nodes []config.Node) string {
	names := make([]string, len(nodes))
	for i, n := range nodes {
		names[i] = n.Name()
	}
	return strings.Join(names, ", ")
}

func (l *look) brokerNodes() []config.Node { return l.nodesOf(cluster.Broker) }

func (l *look) controllerNodes() []config.Node { return l.nodesOf(cluster.Controller) }

func (l *look) nodesOf(role cluster.Role) []config.Node {
	var out []config.Node
	for _, n := range l.s.Migration.Nodes {
		if n.Role == role {
			out = append(out, n)
		}
	}
	return out
}
