package waves

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/calendar"
	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
)

// Fleet is the waves with the calendar.
type Fleet struct {
	Waves    []Wave   `json:"waves"`
	Calendar []Day    `json:"calendar"`
	Holders  []Holder `json:"holders"`
}

// Day is one day in UTC.
type Day struct {
	Start   time.Time `json:"start"`
	Entries []Entry   `json:"entries"`
}

// EntryKind is the type of a calendar entry.
type EntryKind string

// The kinds.
const (
	RunningPlan   EntryKind = "running"
	ScheduledPlan EntryKind = "scheduled"
	Window        EntryKind = "window"
	Freeze        EntryKind = "freeze"
)

// Entry is a plan, a change window or a freeze, with the clusters that have it in common.
type Entry struct {
	Kind     EntryKind `json:"kind" enum:"running,scheduled,window,freeze"`
	Plan     string    `json:"plan,omitempty"`
	Start    time.Time `json:"start,omitzero"`
	End      time.Time `json:"end,omitzero"`
	Clusters []string  `json:"clusters"`
}

const (
	day          = 24 * time.Hour
	calendarDays = 7
)

// Calendar returns today and the next six days.
func Calendar(all []status.Status, now time.Time) []Day {
	days := make([]Day, calendarDays)
	for i := range days {
		days[i] = Day{now.UTC().Truncate(day).AddDate(0, 0, i), []Entry{}}
	}
	for _, s := range all {
		for _, e := range entriesOf(s, days[0].Start) {
			for i := range days {
				if e.isOn(days[i].Start, i == 0) {
					days[i].add(e, s.Name)
				}
			}
		}
	}
	for _, d := range days {
		slices.SortStableFunc(d.Entries, func(a, b Entry) int { return a.Start.Compare(b.Start) })
	}
	return days
}

func entriesOf(s status.Status, from time.Time) []Entry {
	var out []Entry
	switch {
	case s.RunStatus == status.Finished:
		return nil
	case s.Scheduled != nil && s.Pause == nil && s.Hold == nil: // a gate fails
		out = append(out, Entry{Kind: ScheduledPlan, Plan: s.Scheduled.Plan, Start: cmp.Or(s.Scheduled.Start, new(time.Time)).UTC()})
	case s.Plan == nil:
	case s.Hold != nil && s.Hold.Until != nil:
		out = append(out, Entry{Kind: ScheduledPlan, Plan: s.Plan.Name, Start: s.Hold.Until.UTC()})
	case s.RunStatus == status.Executing || s.RunStatus == status.Reverting:
		out = append(out, Entry{Kind: RunningPlan, Plan: s.Plan.Name})
	}
	if s.Windows == nil {
		return out
	}
	add := func(kind EntryKind, w calendar.Window) {
		out = append(out, Entry{Kind: kind, Start: w.Start.UTC(), End: w.End.UTC()})
	}
	for _, w := range s.Windows.Frozen() {
		add(Freeze, w)
	}
	for w, ok := s.Windows.Next(from, 0); ok && w.Start.Before(from.Add(calendarDays*day)); w, ok = s.Windows.Next(w.End, 0) {
		add(Window, w)
	}
	return out
}

// isOn lists an overnight window once, on the day on which it opens.
func (e Entry) isOn(start time.Time, today bool) bool {
	switch {
	case e.Start.IsZero():
		return today
	case e.Start.Before(start):
		return e.End.After(start) && (today || e.End.Sub(e.Start) >= day)
	}
	return e.Start.Before(start.Add(day))
}

func (d *Day) add(e Entry, name string) {
	i := slices.IndexFunc(d.Entries, func(other Entry) bool {
		return other.Kind == e.Kind && other.Plan == e.Plan && other.Start.Equal(e.Start) && other.End.Equal(e.End)
	})
	if i < 0 {
		i, d.Entries = len(d.Entries), append(d.Entries, e)
	}
	d.Entries[i].Clusters = append(d.Entries[i].Clusters, name)
}

// Hours is the entry's time on one day.
func (e Entry) Hours(d Day) string {
	start, end := e.Start.Format("15:04"), e.End.Format("15:04")
	switch {
	case e.Kind == RunningPlan:
		return "running"
	case e.Start.IsZero():
		return "when gates pass"
	case e.Kind == ScheduledPlan:
		return start
	case !e.Start.After(d.Start) && !e.End.Before(d.Start.Add(day)):
		return "all day"
	case !e.Start.After(d.Start):
		return "until " + end
	case e.End.Sub(e.Start) >= day:
		return "from " + start
	}
	return start + "–" + end
}

// Who names one cluster, and counts several.
func (e Entry) Who() string {
	if len(e.Clusters) == 1 {
		return e.Clusters[0]
	}
	return humanize.Count(len(e.Clusters), "cluster", "clusters")
}
