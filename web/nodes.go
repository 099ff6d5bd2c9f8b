package web

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"time"

	"migrator/internal/engine/status"
)

// NodesPage lists the nodes.
type NodesPage struct {
	Still
	Filters []Filter
	Columns []Filter // each links to the list sorted by it
	Kafka   string
	Nodes   []Node
	Turn    Turn
}

// Filter is one way to see fewer rows.
type Filter struct {
	Title, URL string
	Count      int
	Here       bool
}

// Turn leads to the rows before and after those shown.
type Turn struct {
	From, To, Of   int
	Earlier, Later string // addresses; empty: there are none
}

// rowsPerPage of a list.
const rowsPerPage = 100

// turn cuts a page out of so many rows, beginning at 1.
func turn(rows, page int, address func(page int) string) Turn {
	last := max((rows+rowsPerPage-1)/rowsPerPage, 1)
	page = min(max(page, 1), last)
	t := Turn{From: min((page-1)*rowsPerPage+1, rows), To: min(page*rowsPerPage, rows), Of: rows}
	if page > 1 {
		t.Earlier = address(page - 1)
	}
	if page < last {
		t.Later = address(page + 1)
	}
	return t
}

// addressOf a page of a list, with its filter.
func addressOf(path, name, show string, page int) string {
	q := url.Values{"name": {name}}
	if show != "" {
		q.Set("show", show)
	}
	if page > 1 {
		q.Set("page", fmt.Sprint(page))
	}
	return path + "?" + q.Encode()
}

func cut[T any](rows []T, t Turn) []T { return rows[max(t.From-1, 0):t.To] }

// NewNodesPage shows the nodes that pass a filter: a key of nodeFilters.
func NewNodesPage(s status.Status, show, sortBy string, page int, notice *Notice, now time.Time) NodesPage {
	out := NodesPage{Still: still(s, "/nodes", notice, now), Kafka: kafkaVersion(s)}
	sorted := func(show, sortBy string, page int) string {
		if sortBy == "" {
			return addressOf("/nodes", s.Name, show, page)
		}
		return addressOf("/nodes", s.Name, show, page) + "&sort=" + url.QueryEscape(sortBy)
	}
	address := func(show string, page int) string { return sorted(show, sortBy, page) }
	out.Again = address(show, page)
	var rows []Node
	for _, f := range nodeFilters(s) {
		found := slices.DeleteFunc(slices.Clone(s.Nodes), func(n status.Node) bool { return !f.of(n) })
		if here := f.key == show; here || len(found) > 0 {
			out.Filters = append(out.Filters, Filter{f.title, address(f.key, 1), len(found), here})
		}
		if f.key != show {
			continue
		}
		for _, n := range found {
			rows = append(rows, node(s, n, now))
		}
	}
	for _, c := range nodeColumns {
		out.Columns = append(out.Columns, Filter{Title: c.title, URL: sorted(show, c.key, 1), Here: c.key == sortBy})
		if c.key == sortBy {
			slices.SortStableFunc(rows, c.compare)
		}
	}
	out.Turn = turn(len(rows), page, func(page int) string { return address(show, page) })
	out.Nodes = cut(rows, out.Turn)
	return out
}

type nodeFilter struct {
	key, title string
	of         func(status.Node) bool
}

func nodeFilters(s status.Status) []nodeFilter {
	in := func(state string) func(status.Node) bool {
		return func(n status.Node) bool { return tile(s, n).State == state }
	}
	out := []nodeFilter{
		{"", "all", func(status.Node) bool { return true }},
		{"down", "down", in("dead")},
		{"silent", "unreachable", in("unknown")},
		{"behind", "out of the ISR", func(n status.Node) bool { return n.ISRFull != nil && !*n.ISRFull }},
		{"todo", "pending", in("todo")},
	}
	racks := map[string]bool{}
	for _, n := range s.Nodes {
		racks[n.Rack] = true
	}
	if len(racks) == 1 && racks[""] {
		return out
	}
	for _, rack := range slices.SortedFunc(maps.Keys(racks), byRackName) {
		out = append(out, nodeFilter{"rack-" + rack, cmp.Or(rack, "no rack"), func(n status.Node) bool { return n.Rack == rack }})
	}
	return out
}
