package web

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/history/timeline"
	"migrator/internal/phases/gates"
)

// Proof is the Soak page, which charts a migration's metrics over time.
type Proof struct {
	Still
	Range      TimeRange
	Ranges     []Filter
	Charts     []Chart
	Marks      []MarkRow // in all charts
	Bands      []Band
	Clock      []Line
	SoakLine   string
	Soak       *status.Soak
	Failover   Failover
	Parity     *Gate // the current result; nil if the gate is not being evaluated
	Over       bool  // the migration has finished, so there is nothing to compare
	CanCompare bool
	Trend      Chart // metadata differences over time
}

// MarkRow is an event marker on the charts, with its symbol and description.
type MarkRow struct{ Sign, Kind, X, When, What string }

// NewProof builds the Soak page from a status and its time series.
func NewProof(s status.Status, c series.Curves, events []timeline.Event, shown TimeRange, now time.Time) Proof {
	p := Proof{Still: newSubpage(s, "/proof", nil, now), SoakLine: soak(s.Soak), Soak: s.Soak, CanCompare: canCompare(s), Over: s.RunStatus == status.Finished}
	c = shown.apply(c, now)
	a := newAxis(c)
	a.page, p.Range, p.Ranges = p.Again, shown, rangeFilters(p.Again, shown, events)
	p.Again += shown.query()
	p.Bands, p.Clock = bands(events, a), clockEvents(s.Name, events)
	for _, m := range series.Joined(c.Marks, a.span/maxMarksAcross) {
		p.Marks = append(p.Marks, markRow(m, a))
	}
	for _, t := range chartSpecs() {
		p.Charts = append(p.Charts, t.chart(c, a))
	}
	last := len(p.Charts) - 1
	p.Charts, p.Trend = p.Charts[:last], p.Charts[last]
	p.Charts = slices.DeleteFunc(p.Charts, func(c Chart) bool { return c.Curve == "" })
	if i := slices.IndexFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.Parity }); i >= 0 {
		row := gate(s.Gates[i], s.Name, now)
		p.Parity = &row
	}
	p.Failover = newFailover(s.Drill, c.Of(series.MetadataWrite).Limit)
	return p
}

// maxMarksAcross is how many markers of one kind fit side by side on a phone.
const maxMarksAcross = 30

func markRow(m series.Mark, a axis) MarkRow {
	row := MarkRow{Kind: string(m.Kind), X: percent(a.position(m.At)), When: formatTimestamp(m.At)}
	one, many := "", ""
	switch m.Kind {
	case series.Restart:
		row.Sign, one, many = "▲", "restart", "restarts"
	case series.Drill:
		row.Sign, one, many = "◆", "drill", "drills"
	case series.Started:
		row.Sign, one, many = "●", "migrator started", "starts of migrator"
	}
	row.What = one
	if m.Count > 1 {
		row.What = fmt.Sprintf("%d %s", m.Count, many)
	}
	if m.Node != nil {
		row.What += fmt.Sprintf(" of node %d", *m.Node)
	}
	return row
}

func formatTimestamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05") }
