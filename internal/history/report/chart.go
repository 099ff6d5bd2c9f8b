package report

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/history/evidence"
	"migrator/internal/history/series"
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
	scale   series.Scale
}

// band is a plan, or the time between two plans if it has no name.
type band struct {
	Name, Took string
	X, Width   float64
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
	c := &chart{scale: scaleOf(p)}
	for _, s := range c.scale {
		c.Bands = append(c.Bands, band{s.Name, humanize.Age(s.Until.Sub(s.From)), math.Round(plotLeft + plotWidth*s.X), math.Round(plotWidth * s.Width)})
	}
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

func scaleOf(p evidence.Pack) series.Scale {
	var spans []series.Span
	for i, plan := range p.Plans {
		ended, next := *cmp.Or(plan.Ended, &p.Generated), p.Generated
		if i+1 < len(p.Plans) {
			next = p.Plans[i+1].ApprovedAt
		}
		name := plan.Name
		if plan.Revert {
			name = "revert"
		}
		spans = append(spans, series.Span{Name: name, From: plan.ApprovedAt, Until: ended}, series.Span{From: ended, Until: next})
	}
	return series.NewScale(spans)
}

func (c *chart) x(t time.Time) float64 { return math.Round(plotLeft + plotWidth*c.scale.Position(t)) }
