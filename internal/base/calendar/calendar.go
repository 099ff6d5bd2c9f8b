// Package calendar computes change windows: weekly hours in a time zone, without frozen dates.
package calendar

import (
	"slices"
	"time"
)

// Calendar is when changes are allowed.
type Calendar struct {
	Zone    *time.Location
	Weekly  []Hours // none: every day, all day
	Freezes []Dates
}

// Hours begin on each of the days. If To is not after From, they end on the next day.
type Hours struct {
	Days     []time.Weekday
	From, To int // minutes after midnight, on the wall clock
}

// Dates are whole days in the zone, including the last. Each is midnight in UTC.
type Dates struct{ First, Last time.Time }

// Window is one uninterrupted span in which changes are allowed.
type Window struct{ Start, End time.Time }

// Horizon is how many days Next looks ahead.
const Horizon = 400

// Next returns the first window that has at least need left after from. Its start is
// not before from. A window that is still open at the horizon ends there.
func (c Calendar) Next(from time.Time, need time.Duration) (Window, bool) {
	year, month, first := from.In(c.Zone).Date()
	var open Window
	fits := func() bool { return open.End.After(open.Start) && open.End.Sub(open.Start) >= need }
	for day := first; day < first+Horizon; day++ {
		for _, w := range c.within(time.Date(year, month, day, 0, 0, 0, 0, time.UTC)) {
			if w.Start.Before(from) {
				w.Start = from
			}
			switch {
			case !w.End.After(w.Start):
			case !w.Start.After(open.End):
				if w.End.After(open.End) {
					open.End = w.End
				}
			case fits():
				return open, true
			default:
				open = w
			}
		}
	}
	return open, fits()
}

const minutesPerDay = 24 * 60

// within returns the open spans of one date, in order. Hours that pass midnight have a span on each date.
func (c Calendar) within(date time.Time) []Window {
	if slices.ContainsFunc(c.Freezes, func(d Dates) bool { return !date.Before(d.First) && !date.After(d.Last) }) {
		return nil
	}
	span := func(from, to int) Window { return Window{c.at(date, from), c.at(date, to)} }
	if len(c.Weekly) == 0 {
		return []Window{span(0, minutesPerDay)}
	}
	var out []Window
	for _, h := range c.Weekly {
		overnight := h.To <= h.From
		if overnight && slices.Contains(h.Days, date.AddDate(0, 0, -1).Weekday()) {
			out = append(out, span(0, h.To))
		}
		if to := h.To; slices.Contains(h.Days, date.Weekday()) {
			if overnight {
				to = minutesPerDay
			}
			out = append(out, span(h.From, to))
		}
	}
	slices.SortFunc(out, func(a, b Window) int { return a.Start.Compare(b.Start) })
	return out
}

// at is the first instant at which the wall clock has reached a time. time.Date leaves the
// result open for a time that a change of daylight saving skips or repeats.
func (c Calendar) at(date time.Time, minutes int) time.Time {
	wall := date.Add(time.Duration(minutes) * time.Minute)
	before := wall.Add(-36 * time.Hour).In(c.Zone)
	_, oldOffset := before.Zone()
	_, change := before.ZoneBounds()
	t := wall.Add(-time.Duration(oldOffset) * time.Second)
	if change.IsZero() || t.Before(change) {
		return t.In(c.Zone)
	}
	_, newOffset := change.Zone()
	if t = wall.Add(-time.Duration(newOffset) * time.Second); t.Before(change) {
		return change
	}
	return t.In(c.Zone)
}

// Frozen returns the time that each freeze covers.
func (c Calendar) Frozen() []Window {
	var out []Window
	for _, d := range c.Freezes {
		out = append(out, Window{c.at(d.First, 0), c.at(d.Last, minutesPerDay)})
	}
	return out
}
