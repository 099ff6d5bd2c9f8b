package series

import (
	"cmp"
	"slices"
	"time"
)

// The overall series is limited to Most points, so after a three-day soak a rolling restart would
// cover only one. Each plan, each pause between plans and the last hour therefore get their own
// segment.
const (
	maxSegments   = 16
	segmentPoints = 120
	hourStep      = 20 * time.Second
)

// segment is a time range at one resolution.
type segment struct {
	plan        string
	step        time.Duration // interval that one point covers
	from, until time.Time
	points      []point
}

// addSample adds a sample, and halves the resolution until at most limit points remain.
func (g *segment) addSample(s Sample, limit int) {
	g.step, g.until = max(g.step, minStep), s.At
	g.add(point{s.At.UTC(), s.Values})
	for len(g.points) > limit {
		all := g.points
		g.step, g.points = 2*g.step, nil
		for _, p := range all {
			g.add(p)
		}
	}
}

func (r *Recorder) addDetailSample(s Sample) {
	if n := len(r.plans); n == 0 || r.plans[n-1].plan != s.Plan {
		r.plans = append(r.plans[max(n+1-maxSegments, 0):], segment{plan: s.Plan, from: s.At})
	}
	r.plans[len(r.plans)-1].addSample(s, segmentPoints)
	r.hour.step = hourStep
	r.hour.addSample(s, Most)
	for s.At.Sub(r.hour.points[0].at) > time.Hour+hourStep {
		r.hour.points = r.hour.points[1:]
	}
}

// Between returns a time range at the best available resolution. A zero time leaves that end open.
func (c Curves) Between(from, until time.Time) Curves {
	if c.From == nil || len(c.segments) == 0 {
		return c
	}
	if until.IsZero() || until.After(*c.Until) {
		until = *c.Until
	}
	// Finer segments overlay coarser ones. The overall series only fills the gaps, because its
	// points span plan boundaries.
	sources := slices.Clone(c.segments)
	slices.SortStableFunc(sources[1:], func(a, b segment) int { return cmp.Compare(b.step, a.step) })
	var cells []cell
	for _, g := range sources {
		cells = g.overlay(cells)
	}
	r := Recorder{segment: segment{until: until}, worst: map[Name]Moment{}}
	for _, p := range cells {
		if p.end.After(from) && !p.at.After(until) {
			p.at = later(p.at, from)
			r.points, r.step = append(r.points, p.point), max(r.step, p.end.Sub(p.at))
			r.updateWorst(p.at, p.values)
		}
	}
	for _, s := range c.Series { // an interval knows only its start
		if s.Worst != nil && !s.Worst.At.Before(from) && !s.Worst.At.After(until) {
			r.worst[s.Name] = *s.Worst
		}
	}
	r.marks.all = slices.DeleteFunc(slices.Clone(c.Marks), func(m Mark) bool { return m.At.Before(from) || m.At.After(until) })
	return r.Curves(c.limits)
}

// cell is a point with the end of its interval.
type cell struct {
	point
	end time.Time
}

func (g segment) overlay(below []cell) []cell {
	if len(g.points) == 0 {
		return below
	}
	from := later(g.points[0].at, g.from)
	var out []cell
	for _, c := range below {
		if c.at.Before(from) {
			out = append(out, cell{c.point, earlier(c.end, from)})
		}
	}
	for _, p := range g.points {
		out = append(out, cell{point{later(p.at, from), p.values}, earlier(p.at.Add(g.step), g.until)})
	}
	for _, c := range below {
		if c.end.After(g.until) {
			out = append(out, cell{point{later(c.at, g.until), c.values}, c.end})
		}
	}
	return out
}

func earlier(a, b time.Time) time.Time { return slices.MinFunc([]time.Time{a, b}, time.Time.Compare) }

func later(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

// copySegments returns all segments. Each lasts until the next one begins.
func (r *Recorder) copySegments() []segment {
	all := append([]segment{r.segment, r.hour}, r.plans...)
	for i := range all {
		all[i].points, all[i].until = slices.Clone(all[i].points), r.until.Add(minStep)
		if i >= firstPlan && i+1 < len(all) {
			all[i].until = all[i+1].from
		}
	}
	return all
}

// firstPlan is the index of the first plan in copySegments.
const firstPlan = 2

// add appends p, merging it with any point in the same interval. Later points, which exist only if
// the clock was set back, are merged into it too.
func (g *segment) add(p point) {
	p.at = p.at.Truncate(g.step)
	for n := len(g.points); n > 0 && !g.points[n-1].at.Before(p.at); n-- {
		p.values = p.values.mergeWorst(g.points[n-1].values)
		g.points = g.points[:n-1]
	}
	g.points = append(g.points, p)
}
