package web

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"migrator/internal/history/series"
)

const (
	chartWidth  = 1000.0 // in SVG units, which the browser scales
	chartHeight = 100.0  // in pixels, so that the labels line up
	lineHeight  = 12.0   // of a label
	tableRows   = 24
	// maxSampleGap is how long a sample stays valid if no other follows. After that, the chart
	// shows a gap.
	maxSampleGap = time.Minute
)

// Chart is one time series with its labels.
type Chart struct {
	ID, Title, Note string
	Sign, Summary   string // the status icon and a one-line result
	Curve           string // SVG path data
	Grid            []Level
	Bands           []Band
	Limit           *Level
	Rows            []Row
}

// Level is a labeled horizontal line. Y is measured from the top of the chart.
type Level struct {
	Y, Text string
	y       float64
}

func newLevel(y float64, text string) Level { return Level{formatDecimal(y), text, y} }

// Row is the worst value in a time interval, for the table view of a chart.
type Row struct {
	From, Worst string
	X, Width    string // of the area that shows it on hover
	Zoom        string
}

func (t chartSpec) chart(c series.Curves, a Axis) Chart {
	s := c.Of(t.name)
	out := Chart{ID: string(t.name), Title: t.title, Note: t.note, Bands: a.Bands}
	if s.Worst == nil {
		return out
	}
	out.Sign, out.Summary = t.summary(s)
	top := s.Worst.Value
	if s.Limit != nil {
		top = max(top, *s.Limit)
	}
	y := logScale(top)
	out.Curve, out.Grid = stepPath(c, s, a, y), t.grid(top, y)
	if s.Limit != nil {
		limit := newLevel(y(*s.Limit), "limit "+t.format(*s.Limit))
		out.Limit = &limit
		out.Grid = slices.DeleteFunc(out.Grid, func(l Level) bool { return math.Abs(l.y-limit.y) < lineHeight })
	}
	out.Rows = t.table(c, s, a)
	return out
}

func (t chartSpec) summary(s series.Series) (sign, text string) {
	when := formatTimestamp(s.Worst.At)
	switch {
	case t.name == series.SoakStopped && s.Worst.Value > 0:
		return "!", "First paused at " + when + "."
	case t.name == series.SoakStopped:
		return "✓", "Not paused in this time range."
	case s.Worst.Value == 0:
		return "✓", "None in this time range."
	case s.Limit == nil:
		return "", fmt.Sprintf("Maximum %s, at %s.", t.format(s.Worst.Value), when)
	case s.Worst.Value > *s.Limit:
		return "✗", fmt.Sprintf("Exceeded the limit of %s: %s, at %s.", t.format(*s.Limit), t.format(s.Worst.Value), when)
	default:
		return "✓", fmt.Sprintf("Maximum %s, at %s. The limit is %s.", t.format(s.Worst.Value), when, t.format(*s.Limit))
	}
}

// logScale returns a logarithmic scale, so that one chart can show both normal values and a
// failover. Zero is at the bottom.
func logScale(top float64) func(float64) float64 {
	logMax := math.Log1p(max(top, 1) * 1.3)
	return func(v float64) float64 { return chartHeight * (1 - math.Log1p(v)/logMax) }
}

func (t chartSpec) grid(top float64, y func(float64) float64) []Level {
	if t.name == series.SoakStopped {
		return []Level{newLevel(y(1), t.formatShort(1)), newLevel(y(0), t.formatShort(0))}
	}
	out := []Level{}
	for v := 1.0; v <= max(top, 1)*1.3; v *= 10 {
		if chartHeight-y(v) > lineHeight { // otherwise, the label would overlap the bottom edge
			out = append(out, newLevel(y(v), t.formatShort(v)))
		}
	}
	return out
}

// stepPath returns the SVG path of a step chart, with gaps where there are no samples.
func stepPath(c series.Curves, s series.Series, a Axis, y func(float64) float64) string {
	var d strings.Builder
	maxGap := max(maxSampleGap, time.Duration(2*c.StepSeconds*float64(time.Second)))
	connected := false // the previous segment ends at this sample
	for i, v := range s.Values {
		if v == nil {
			connected = false
			continue
		}
		begin, end := c.Times[i], *c.Until
		if i+1 < len(c.Times) {
			end = c.Times[i+1]
		}
		contiguous := end.Sub(begin) <= maxGap
		if !contiguous {
			end = begin.Add(maxGap)
		}
		move := "M" + formatDecimal(chartWidth*a.scale.Position(begin)) + " "
		if connected {
			move = "V"
		}
		fmt.Fprintf(&d, "%s%.0fH%s", move, y(*v), formatDecimal(chartWidth*a.scale.Position(end)))
		connected = contiguous
	}
	return d.String()
}

// table downsamples the series as the recorder does, by keeping the worst value in each interval.
func (t chartSpec) table(c series.Curves, s series.Series, a Axis) []Row {
	var out []Row
	perRow := (len(s.Values) + tableRows - 1) / tableRows
	for from := 0; from < len(s.Values); from += perRow {
		worst := -1.0
		for _, v := range s.Values[from:min(from+perRow, len(s.Values))] {
			if v != nil {
				worst = max(worst, *v)
			}
		}
		left, right := a.scale.Position(c.Times[from]), 1.0
		if next := from + perRow; next < len(c.Times) {
			right = a.scale.Position(c.Times[next])
		}
		row := Row{formatTimestamp(c.Times[from]), "unknown", percent(left), percent(right - left), a.zoom((left + right) / 2)}
		if worst >= 0 {
			row.Worst = t.format(worst)
		}
		out = append(out, row)
	}
	return out
}

// formatDecimal formats v with at most one decimal place.
func formatDecimal(v float64) string { return fmt.Sprint(math.Round(v*10) / 10) }

func percent(fraction float64) string { return formatDecimal(100*fraction) + "%" }
