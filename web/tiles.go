package web

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/quorum"
)

// Tile is one node at a glance. Its mark differs with its state, not only its color.
type Tile struct {
	ID                       int32
	Mark, State, Word, Title string
	InBatch                  bool
}

// TileCount summarizes all tiles that look alike.
type TileCount struct {
	Mark, State, Word string
	Count             int
	InBatch           bool
}

// Rack is a row of broker tiles.
type Rack struct {
	Name   string
	Tiles  []Tile
	Folded []TileCount // the healthy brokers of a large cluster
}

// NodeMap is the tiles of a cluster.
type NodeMap struct {
	Racks       []Rack
	Racked      bool // some broker has a rack
	Legend      []TileCount
	Controllers []Tile
	Ensemble    []Tile
}

// maxTiles is the largest cluster in which healthy brokers also get a tile each.
const maxTiles = 240

// maxBatchTiles keeps a restarting rack from pushing unhealthy brokers off the screen.
const maxBatchTiles = 20

func nodeMap(s status.Status) NodeMap {
	var out NodeMap
	racks, large := map[string]Rack{}, countBrokers(s) > maxTiles
	for _, n := range s.Nodes {
		t := tile(s, n)
		if n.Role == cluster.Controller {
			out.Controllers = append(out.Controllers, t)
			continue
		}
		rack := racks[n.Rack]
		healthy := t.State == "done" || t.State == "todo"
		if large && (healthy && !t.InBatch || t.State == "restarting" && len(s.Step.Batch) > maxBatchTiles) {
			rack.Folded = countTile(rack.Folded, t)
		} else {
			rack.Tiles = append(rack.Tiles, t)
		}
		rack.Name = n.Rack
		racks[n.Rack] = rack
		out.Legend, out.Racked = countTile(out.Legend, t), out.Racked || n.Rack != ""
	}
	for _, z := range s.ZooKeeper {
		out.Ensemble = append(out.Ensemble, zooKeeperTile(z))
	}
	for _, name := range slices.SortedFunc(maps.Keys(racks), byRackName) {
		out.Racks = append(out.Racks, racks[name])
	}
	slices.SortFunc(out.Legend, func(a, b TileCount) int { return cmp.Or(cmp.Compare(a.State, b.State), cmp.Compare(a.Word, b.Word)) })
	return out
}

// byRackName puts rack2 before rack10.
func byRackName(a, b string) int {
	const digits = "0123456789"
	return cmp.Or(cmp.Compare(strings.TrimRight(a, digits), strings.TrimRight(b, digits)), cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
}

func countTile(counts []TileCount, t Tile) []TileCount {
	i := slices.IndexFunc(counts, func(c TileCount) bool { return c.State == t.State && c.Word == t.Word })
	if i < 0 {
		return append(counts, TileCount{t.Mark, t.State, t.Word, 1, t.InBatch})
	}
	counts[i].Count++
	return counts
}

func countBrokers(s status.Status) int {
	count := 0
	for _, n := range s.Nodes {
		if n.Role == cluster.Broker {
			count++
		}
	}
	return count
}

func tile(s status.Status, n status.Node) Tile {
	t := Tile{ID: n.ID, InBatch: s.Step != nil && slices.Contains(s.Step.Batch, n.ID)}
	stopped := n.Running != nil && !*n.Running
	troubled := slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return !p.Recovering && slices.Contains(p.Nodes, n.ID) })
	is := func(mark, state, word string) { t.Mark, t.State, t.Word = mark, state, word }
	switch {
	case n.Lost:
		is("✗", "dead", n.Excluded())
	case t.InBatch && s.Step.Kind == plan.Roll && s.Blocked == nil && !(troubled && gateIs(s, gates.Restarted, "pass") && gateIs(s, gates.ModeReached, "pass") && gateIs(s, gates.ISRAsBefore, "pass")):
		is("↻", "restarting", "restarting")
	case t.InBatch && s.Step.Kind == plan.Provision && s.Blocked == nil && (stopped || n.Mode == nil):
		is("↻", "restarting", "starting")
	case n.Role == cluster.Controller && s.Step != nil && s.Step.Kind == plan.DrillStep && s.Blocked == nil && (!troubled && !quorumInTrouble(s) || n.Idle) && (stopped || n.Mode == nil && (s.Quorum == nil || s.Quorum.Verdict != quorum.Healthy)):
		is("↻", "restarting", "restarting for the drill")
	case n.Idle && (stopped || n.Mode == nil):
		is("", "todo", "not running, as planned")
	case stopped:
		is("✗", "dead", "down")
	case n.Mode == nil && n.Role == cluster.Controller && (s.Quorum != nil && s.Quorum.Verdict == quorum.Healthy || s.Quorum == nil && !troubled && n.Lag != nil && *n.Lag == 0):
		is("?", "unknown", "in the quorum, mode unknown")
	case n.Mode == nil:
		is("?", "unknown", "unreachable")
	case n.ISRFull != nil && !*n.ISRFull:
		is("!", "behind", "out of the ISR")
	case troubled:
		is("!", "behind", "running, see the banner")
	case n.Role == cluster.Controller && quorumUnconfirmed(s):
		is("!", "behind", "running, quorum not confirmed")
	case t.InBatch && s.Blocked != nil && s.Step.StoppedNode() && n.WantedMode != nil && *n.WantedMode != *n.Mode:
		is("!", "behind", "restarted, new mode not confirmed")
	case n.WantedMode != nil && *n.WantedMode != *n.Mode && n.Leader && n.Role == cluster.Controller:
		is("★", "todo", "active controller, restart pending")
	case n.WantedMode != nil && *n.WantedMode != *n.Mode:
		is("", "todo", "pending, in "+modeName(*n.Mode))
	case n.Leader && n.Role == cluster.Controller && (phaseOf(s) == string(cluster.Initial) || slices.ContainsFunc(s.Nodes, func(b status.Node) bool { return b.Leader && b.Role == cluster.Broker })):
		is("✓", "done", "quorum leader, not yet in charge of the brokers")
	case n.Leader:
		is("★", "leads", "active controller")
	default:
		is("✓", "done", "in "+modeName(*n.Mode))
	}
	t.Title = fmt.Sprintf("%s %d: %s", n.Role, n.ID, t.Word)
	if t.State == "unknown" {
		t.Title += ": " + n.Unknown
	}
	return t
}

func quorumInTrouble(s status.Status) bool {
	return slices.ContainsFunc(s.Problems, func(p status.Problem) bool { return slices.Contains(p.Gates, gates.QuorumFormed) })
}

// quorumUnconfirmed is false during an election that the plan has caused.
func quorumUnconfirmed(s status.Status) bool {
	if s.Quorum == nil || !slices.ContainsFunc(s.Nodes, func(n status.Node) bool { return n.Leader }) && quorumInTrouble(s) {
		return quorumInTrouble(s)
	}
	return !s.Quorum.Verdict.Commits() && (s.Story.ToDo != "nothing" && len(s.Problems) > 0 || s.Revert.Discouraged())
}

func zooKeeperTile(z status.ZooKeeperServer) Tile {
	switch {
	case z.Serving == nil:
		return Tile{Title: z.Address, Mark: "?", State: "unknown", Word: "unknown"}
	case *z.Serving:
		return Tile{Title: z.Address, Mark: "✓", State: "done", Word: cmp.Or(z.Mode, "serving")}
	default:
		return Tile{Title: z.Address, Mark: "✗", State: "dead", Word: "not serving"}
	}
}

func modeName(m cluster.Mode) string {
	switch m {
	case cluster.ZK:
		return "ZooKeeper mode"
	case cluster.KRaft:
		return "KRaft mode"
	default:
		return "migration mode"
	}
}
