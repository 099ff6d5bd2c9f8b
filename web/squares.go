package web

import (
	"fmt"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// Squares are the nodes of a role, one mark each.
type Squares struct {
	Role  string
	Nodes []Square
	More  int // nodes beyond what one look holds
}

// Square is one node at a glance. Its shape differs, not only its colour.
type Square struct{ Mark, State, Word, Title string }

// mostSquares of a role are drawn.
const mostSquares = 250

func squares(s status.Status) []Squares {
	var out []Squares
	for _, role := range []cluster.Role{cluster.Broker, cluster.Controller} {
		row := Squares{Role: map[cluster.Role]string{cluster.Broker: "Brokers", cluster.Controller: "Controllers"}[role]}
		for _, n := range s.Nodes {
			switch {
			case n.Role != role:
			case len(row.Nodes) == mostSquares:
				row.More++
			default:
				row.Nodes = append(row.Nodes, square(n))
			}
		}
		if len(row.Nodes) > 0 {
			out = append(out, row)
		}
	}
	return out
}

func square(n status.Node) Square {
	name := fmt.Sprintf("%s %d", n.Role, n.ID)
	switch {
	case n.Lost:
		return Square{"✗", "dead", "accepted as lost", name + " is accepted as lost"}
	case n.Running != nil && !*n.Running && n.Idle:
		return Square{"□", "todo", "stopped, as planned", name + " is stopped, as planned"}
	case n.Running != nil && !*n.Running:
		return Square{"✗", "dead", "down", name + " is down"}
	case n.Mode == nil && n.Idle:
		return Square{"□", "todo", "stopped, as planned", name + " is not provisioned yet"}
	case n.Mode == nil:
		return Square{"?", "unknown", "unreachable", name + ": " + n.Unknown}
	case n.WantedMode != nil && *n.WantedMode != *n.Mode:
		return Square{"□", "todo", "pending", fmt.Sprintf("%s is running in %s mode (planned: %s)", name, *n.Mode, *n.WantedMode)}
	case n.Leader:
		return Square{"★", "leads", "leads", name + " is the active controller"}
	default:
		return Square{"■", "done", "as planned", fmt.Sprintf("%s is running in %s mode", name, *n.Mode)}
	}
}
