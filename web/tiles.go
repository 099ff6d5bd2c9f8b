package web

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

// Tile is one node at a glance. Its mark differs with its state, not only its color.
type Tile struct {
	ID                       int32
	Mark, State, Word, Title string
	InBatch                  bool
	health                   status.NodeState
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

// oneRow is the largest cluster that is shown without its racks.
const oneRow = 6

// maxBatchTiles keeps a restarting rack from pushing unhealthy brokers off the screen.
const maxBatchTiles = 20

func nodeMap(s status.Status) NodeMap {
	var out NodeMap
	racks, brokers := map[string]Rack{}, countBrokers(s)
	large := brokers > maxTiles
	for _, n := range s.Nodes {
		t := tile(s, n)
		if n.Role == cluster.Controller {
			out.Controllers = append(out.Controllers, t)
			continue
		}
		if brokers <= oneRow {
			n.Rack = ""
		}
		rack := racks[n.Rack]
		healthy := t.health >= status.NodePending && t.Mark == ""
		if large && (healthy && !t.InBatch || t.health == status.NodeRestarting && len(s.Step.Batch) > maxBatchTiles) {
			rack.Folded = countTile(rack.Folded, t)
		} else {
			rack.Tiles = append(rack.Tiles, t)
		}
		rack.Name = n.Rack
		racks[n.Rack] = rack
		out.Legend, out.Racked = countTile(out.Legend, t), out.Racked || n.Rack != ""
	}
	out.Ensemble = lists.Map(s.ZooKeeper, zooKeeperTile)
	out.Racks = slices.SortedFunc(maps.Values(racks), func(a, b Rack) int { return byRackName(a.Name, b.Name) })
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
		return append(counts, TileCount{strings.TrimPrefix(t.Mark, "★"), t.State, t.Word, 1, t.InBatch})
	}
	counts[i].Count++
	return counts
}

func countBrokers(s status.Status) int { return len(brokersOf(s)) }

// tileStyles has the mark and the CSS class of each state.
var tileStyles = map[status.NodeState]struct{ mark, class string }{
	status.NodeFailed:     {"✗", "dead"},
	status.NodeUnknown:    {"?", "unknown"},
	status.NodeDegraded:   {"!", "behind"},
	status.NodeRestarting: {"↻", "restarting"},
	status.NodePending:    {"", "todo"},
	status.NodeLeading:    {"★", "leads"},
	status.NodeHealthy:    {"✓", "done"},
}

// tile shows a healthy broker's mode in place of its health.
func tile(s status.Status, n status.Node) Tile {
	t := healthTile(s, n)
	if healthy := t.health >= status.NodePending && n.Mode != nil; healthy && n.Role == cluster.Broker && !n.RestartPending {
		t.Mark, t.State, t.Word = strings.TrimPrefix(t.Mark, "✓"), "mode-"+string(*n.Mode), n.Mode.Name()
	}
	return t
}

func healthTile(s status.Status, n status.Node) Tile {
	health := s.HealthOf(n)
	style := tileStyles[health.State]
	t := Tile{ID: n.ID, Mark: style.mark, State: style.class, Word: health.Text, InBatch: s.InBatch(n.ID), health: health.State,
		Title: fmt.Sprintf("%s %d: %s", n.Role, n.ID, health.Text)}
	if health.State == status.NodeUnknown {
		t.Title += ": " + n.Unknown
	} else if n.RestartPending && health.State >= status.NodePending {
		t.Mark, t.State, t.Word = "✎", "edited", "needs a restart for an accepted edit"
		t.Title += "; " + t.Word
	}
	return t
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

func brokersOf(s status.Status) []status.Node {
	return lists.Filter(s.Nodes, func(n status.Node) bool { return n.Role == cluster.Broker })
}
