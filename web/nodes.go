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

// NodesPage lists the nodes, and shows the controller quorum. Recovery stays on the command line.
type NodesPage struct {
	Still
	Filters   []Filter
	Columns   []Filter // each links to the list sorted by it
	Kafka     string
	Nodes     []Node
	Turn      Turn
	Diagnosis *Diagnosis // nil while no controller is meant to run
}

// Filter is a link to a filtered view of a list.
type Filter struct {
	Title, URL string
	Count      int
	Here       bool
}

// Turn is the pagination state of a list.
type Turn struct {
	From, To, Of   int
	Earlier, Later string // URLs of the previous and next pages; empty if there is none
}

const rowsPerPage = 100

// paginate returns the pagination state for a page. Pages and rows are numbered from 1.
func paginate(rows, page int, pageURL func(page int) string) Turn {
	last := max((rows+rowsPerPage-1)/rowsPerPage, 1)
	page = min(max(page, 1), last)
	t := Turn{From: min((page-1)*rowsPerPage+1, rows), To: min(page*rowsPerPage, rows), Of: rows}
	if page > 1 {
		t.Earlier = pageURL(page - 1)
	}
	if page < last {
		t.Later = pageURL(page + 1)
	}
	return t
}

// listURL returns the URL of one page of a filtered list.
func listURL(path, name, show string, page int) string {
	q := url.Values{"name": {name}}
	if show != "" {
		q.Set("show", show)
	}
	if page > 1 {
		q.Set("page", fmt.Sprint(page))
	}
	return path + "?" + q.Encode()
}

func rowsOnPage[T any](rows []T, t Turn) []T { return rows[max(t.From-1, 0):t.To] }

// NewNodesPage shows the nodes that match the filter show, which is a key from nodeFilters.
func NewNodesPage(s status.Status, path, show, sortBy string, page int, notice *Notice, now time.Time) NodesPage {
	out := NodesPage{Still: newSubpage(s, path, notice, now), Kafka: kafkaVersion(s)}
	sorted := func(show, sortBy string, page int) string {
		if sortBy == "" {
			return listURL(path, s.Name, show, page)
		}
		return listURL(path, s.Name, show, page) + "&sort=" + url.QueryEscape(sortBy)
	}
	pageURL := func(show string, page int) string { return sorted(show, sortBy, page) }
	out.Again = pageURL(show, page)
	var rows []Node
	for _, f := range nodeFilters(s) {
		found := slices.DeleteFunc(slices.Clone(s.Nodes), func(n status.Node) bool { return !f.matches(n) })
		if selected := f.key == show; selected || len(found) > 0 {
			out.Filters = append(out.Filters, Filter{f.title, pageURL(f.key, 1), len(found), selected})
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
	out.Turn = paginate(len(rows), page, func(page int) string { return pageURL(show, page) })
	out.Nodes = rowsOnPage(rows, out.Turn)
	return out
}

type nodeFilter struct {
	key, title string
	matches    func(status.Node) bool
}

func nodeFilters(s status.Status) []nodeFilter {
	inState := func(state status.NodeState) func(status.Node) bool {
		return func(n status.Node) bool { return s.HealthOf(n).State == state }
	}
	out := []nodeFilter{
		{"", "all", func(status.Node) bool { return true }},
		{"down", "down", inState(status.NodeFailed)},
		{"silent", "unreachable", inState(status.NodeUnknown)},
		{"behind", "out of the ISR", func(n status.Node) bool { return n.ISRFull != nil && !*n.ISRFull }},
		{"todo", "pending", inState(status.NodePending)},
		{"edited", "need a restart", func(n status.Node) bool { return n.RestartPending }},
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
