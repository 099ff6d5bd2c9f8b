package web

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// Tile is one node at a glance. Its mark differs with its state, not only its color.
type Tile struct {
	ID                       int32
	Mark, State, Word, Title string
	InBatch                  bool
}

// TileCount stands for all tiles that look alike.
type TileCount struct {
	Mark, State, Word string
	Count             int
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
}

// maxTiles is the largest cluster in which healthy brokers also get a tile each.
const maxTiles = 240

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
		if large && !t.InBatch && (t.State == "done" || t.State == "todo") {
			rack.Folded = countTile(rack.Folded, t)
		} else {
			rack.Tiles = append(rack.Tiles, t)
		}
		rack.Name = n.Rack
		racks[n.Rack] = rack
		out.Legend, out.Racked = countTile(out.Legend, t), out.Racked || n.Rack != ""
	}
	for _, name := range slices.Sorted(maps.Keys(racks)) {
		out.Racks = append(out.Racks, racks[name])
	}
	slices.SortFunc(out.Legend, func(a, b TileCount) int { return cmp.Or(cmp.Compare(a.State, b.State), cmp.Compare(a.Word, b.Word)) })
	return out
}

func countTile(counts []TileCount, t Tile) []TileCount {
	i := slices.IndexFunc(counts, func(c TileCount) bool { return c.State == t.State && c.Word == t.Word })
	if i < 0 {
		return append(counts, TileCount{t.Mark, t.State, t.Word, 1})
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
	is := func(mark, state, word string) { t.Mark, t.State, t.Word = mark, state, word }
	switch {
	case n.Lost:
		is("✗", "dead", "accepted as lost")
	case t.InBatch && s.Step.Kind == plan.Roll && s.Blocked == nil:
		is("↻", "restarting", "restarting")
	case n.Idle && (stopped || n.Mode == nil):
		is("", "todo", "not running, as planned")
	case stopped:
		is("✗", "dead", "down")
	case n.Mode == nil:
		is("?", "unknown", "unreachable")
	case n.ISRFull != nil && !*n.ISRFull:
		is("!", "behind", "out of the ISR")
	case n.WantedMode != nil && *n.WantedMode != *n.Mode:
		is("", "todo", "pending, in "+modeName(*n.Mode))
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
