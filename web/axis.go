package web

import (
	"cmp"
	"fmt"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/history/series"
)

// Axis is the time axis that the charts of a page share. Each plan has its own scale.
type Axis struct {
	Bands       []Band
	Marks       []Mark
	From, Until string

	scale series.Scale
	page  string // the URL of the timeline, without a time range
}

// Band is the time of one plan, as a part of a chart's width.
type Band struct {
	X, Width, Label, Took string
	Number                int // in the legend, because a narrow band has no room for its label
}

// Mark is a restart, a drill or a start of the service.
type Mark struct{ Kind, X, Title string }

func newAxis(c series.Curves, spans []series.Span, page string) Axis {
	if c.From == nil {
		return Axis{}
	}
	a := Axis{page: page, From: c.From.UTC().Format("Jan 2 15:04"), Until: c.Until.UTC().Format("Jan 2 15:04")}
	a.scale = series.NewScale(clip(spans, *c.From, *c.Until))
	for _, s := range a.scale {
		if s.Name != "" {
			a.Bands = append(a.Bands, Band{percent(s.X), percent(s.Width), s.Name, humanize.Span(s.Until.Sub(s.From)), len(a.Bands) + 1})
		}
	}
	for _, m := range c.Marks {
		a.Marks = append(a.Marks, Mark{string(m.Kind), percent(a.scale.Position(m.At)), describeMark(m)})
	}
	return a
}

// clip returns spans that cover exactly a time range. The last one is named, so that the
// present gets as much room as a plan.
func clip(spans []series.Span, from, until time.Time) []series.Span {
	out := []series.Span{{From: from}}
	for _, s := range spans {
		if !s.From.After(from) {
			out[0].Name = s.Name
		} else if s.From.Before(until) {
			out[len(out)-1].Until = s.From
			out = append(out, s)
		}
	}
	last := &out[len(out)-1]
	last.Name, last.Until = cmp.Or(last.Name, "no plan"), until
	return out
}

var markNames = map[series.Kind]string{series.Restart: "restart", series.Drill: "failover", series.Started: "service start"}

func describeMark(m series.Mark) string {
	text := formatTimestamp(m.At) + ": " + counted(max(m.Count, 1), markNames[m.Kind])
	if m.Node != nil {
		text += fmt.Sprintf(" of node %d", *m.Node)
	}
	return text
}

// zoom is the URL of a quarter of the axis around a position.
func (a Axis) zoom(position float64) string {
	const margin = 10 * time.Second
	return a.page + TimeRange{From: a.scale.Time(position - 0.125).Add(-margin), Until: a.scale.Time(position + 0.125).Add(margin)}.query()
}

func formatTimestamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05") }
