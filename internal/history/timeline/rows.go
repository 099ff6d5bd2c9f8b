package timeline

import (
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/history/series"
	"migrator/internal/kafka/cluster"
)

// Row is an event, or the uneventful steps of one rolling restart.
type Row struct {
	Event
	Parts []Event // oldest first; empty for a single event
}

// rollingRestart identifies one rolling restart in a journal.
type rollingRestart struct {
	approval int
	role     cluster.Role
	change   string
}

type restart struct {
	of    rollingRestart
	ended time.Time
}

// Rows folds each rolling restart into one row, in the place of its last step. A step that failed,
// was overridden or ended with an unclean shutdown keeps its own row.
func Rows(events []Event) (rows []Row) {
	parts := map[rollingRestart][]Event{}
	for _, e := range events {
		if of := e.restart.of; of != (rollingRestart{}) {
			parts[of] = append(parts[of], e)
		}
	}
	for _, e := range events {
		switch steps := parts[e.restart.of]; {
		case len(steps) < 2:
			rows = append(rows, Row{Event: e})
		case e.Seq == steps[len(steps)-1].Seq:
			rows = append(rows, fold(steps))
		}
	}
	return rows
}

func fold(steps []Event) Row {
	row := Row{steps[len(steps)-1], steps}
	row.Nodes = nil
	for _, e := range steps {
		row.Nodes = append(row.Nodes, e.Nodes...)
	}
	row.Text = "restarted " + row.restart.of.role.NameNodes(row.Nodes) + row.restart.of.change
	row.Detail = "in " + humanize.Span(row.restart.ended.Sub(steps[0].At))
	return row
}

// Spans returns the times at which plans started and ended. The last span has no end.
func Spans(events []Event) (spans []series.Span) {
	for _, e := range slices.CompactFunc(slices.Clone(events), func(a, b Event) bool { return a.Plan == b.Plan }) {
		if len(spans) > 0 {
			spans[len(spans)-1].Until = e.At
		}
		spans = append(spans, series.Span{Name: e.Plan, From: e.At})
	}
	return spans
}
