package report

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/history/evidence"
)

// The plot area, in the units of the SVG.
const (
	plotLeft, plotWidth   = 50.0, 950.0
	plotBottom, plotRange = 160.0, 110.0
)

type chart struct {
	Bands   []band
	Grid    []label
	Path    string
	Markers []label
}

// band is a plan, or the time between two plans if it has no name.
type band struct {
	Name, Took  string
	X, Width    float64
	from, until time.Time
}

type label struct {
	X, Y float64
	Text string
	Tone tone
}

func chartOf(p evidence.Pack) *chart {
	if len(p.ProduceWaits) == 0 || len(p.Plans) == 0 {
		return nil
	}
	c := &chart{Bands: bandsOf(p)}
	decades := max(math.Ceil(math.Log10(longestWait(p))), 4) - 1 // above 10 ms
	y := func(ms float64) float64 {
		return math.Round(plotBottom - plotRange*(math.Log10(max(ms, 10))-1)/decades)
	}
	for ms := 10; y(float64(ms)) >= plotBottom-plotRange; ms *= 10 {
		text := fmt.Sprintf("%d ms", ms)
		if ms >= 1000 {
			text = fmt.Sprintf("%d s", ms/1000)
		}
		c.Grid = append(c.Grid, label{Y: y(float64(ms)), Text: text})
	}
	var path strings.Builder
	for i, w := range p.ProduceWaits {
		if i == 0 || !p.ProduceWaits[i-1].Until.Equal(w.From) {
			fmt.Fprintf(&path, "M%g %g", c.x(w.From), y(w.MS))
		}
		fmt.Fprintf(&path, "V%gH%g", y(w.MS), c.x(w.Until))
	}
	c.Path = path.String()
	for _, i := range leadingIncidents(p) {
		c.Markers = append(c.Markers, label{X: c.x(i.Began), Text: fmt.Sprint(i.Number), Tone: i.Tone})
	}
	return c
}

// bandsOf compresses long plans, so that a soak of days leaves room for a roll of minutes.
func bandsOf(p evidence.Pack) []band {
	var bands []band
	total := 0.0
	add := func(name string, from, until time.Time, weight float64) {
		b := band{Name: name, Took: humanize.Age(until.Sub(from)), X: total, from: from, until: until}
		b.Width = weight * math.Log1p(min(max(until.Sub(from), time.Second), time.Hour).Seconds())
		bands, total = append(bands, b), total+b.Width
	}
	for i, plan := range p.Plans {
		ended, next := *cmp.Or(plan.Ended, &p.Generated), p.Generated
		if i+1 < len(p.Plans) {
			next = p.Plans[i+1].ApprovedAt
		}
		name := plan.Name
		if plan.Revert {
			name = "revert"
		}
		add(name, plan.ApprovedAt, ended, 1)
		add("", ended, next, 0.2)
	}
	for i, b := range bands {
		bands[i].X, bands[i].Width = math.Round(plotLeft+plotWidth*b.X/total), math.Round(plotWidth*b.Width/total)
	}
	return bands
}

func (c *chart) x(t time.Time) float64 {
	for _, b := range c.Bands {
		if t.Before(b.until) {
			return math.Round(b.X + b.Width*max(t.Sub(b.from).Seconds(), 0)/max(b.until.Sub(b.from).Seconds(), 1))
		}
	}
	return plotLeft + plotWidth
}
