package web

import (
	"slices"
	"time"

	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/history/timeline"
)

// TimelinePage shows the charts, the soak, the drills and the latest history.
type TimelinePage struct {
	Still
	Range    TimeRange
	Ranges   []Filter
	Axis     Axis
	Charts   []Chart
	Canary   string
	SoakLine string
	Soak     *status.Soak
	Failover Failover
	CanDrill bool
	Days     []Day
}

// timelineRows are shown below the charts. The history page has all.
const timelineRows = 30

// NewTimelinePage builds the page from a status, its time series and its history.
func NewTimelinePage(s status.Status, path string, c series.Curves, events []timeline.Event, shown TimeRange, now time.Time) TimelinePage {
	p := TimelinePage{Still: newSubpage(s, path, nil, now), Range: shown, Canary: clients(s.Canary), SoakLine: soak(s.Soak), Soak: s.Soak,
		CanDrill: s.Command(commands.Drill, "").Possible}
	c, spans := shown.apply(c, now), timeline.Spans(events)
	p.Axis, p.Ranges = newAxis(c, spans, p.Again), rangeFilters(p.Again, shown, spans)
	p.Again += shown.query()
	for _, spec := range chartSpecs() {
		p.Charts = append(p.Charts, spec.chart(c, p.Axis))
	}
	p.Charts = slices.DeleteFunc(p.Charts, func(c Chart) bool { return c.Curve == "" })
	p.Failover = newFailover(s.Drill, c.Of(series.MetadataWrite).Limit)
	rows := timeline.Rows(events)
	slices.Reverse(rows)
	p.Days = byDay(s.Name, rows[:min(len(rows), timelineRows)])
	return p
}
