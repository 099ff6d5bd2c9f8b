package web

import (
	"cmp"
	"time"
)

// nodeColumns match the cells of nodes.html. Each sorts the most interesting rows first.
var nodeColumns = []struct {
	key, title string
	compare    func(a, b Node) int
}{
	{"", "Node", func(a, b Node) int { return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.ID, b.ID)) }},
	{"state", "State", func(a, b Node) int { return cmp.Compare(a.Tile.health, b.Tile.health) }},
	{"mode", "Mode", func(a, b Node) int { return cmp.Compare(a.Mode, b.Mode) }},
	{"planned", "Planned mode", func(a, b Node) int { return cmp.Compare(a.Wanted, b.Wanted) }},
	{"kafka", "Kafka", func(a, b Node) int { return cmp.Compare(a.Kafka, b.Kafka) }},
	{"lag", "Metadata records behind", func(a, b Node) int {
		return cmp.Compare(*cmp.Or(b.Node.Lag, new(int64(-1))), *cmp.Or(a.Node.Lag, new(int64(-1))))
	}},
	{"host", "Host", func(a, b Node) int { return cmp.Compare(a.Host, b.Host) }},
	{"rack", "Rack", func(a, b Node) int { return cmp.Compare(a.Rack, b.Rack) }},
	{"restart", "Restarted by migrator", func(a, b Node) int {
		return cmp.Or(b.LastRestart, &time.Time{}).Compare(*cmp.Or(a.LastRestart, &time.Time{}))
	}},
}
