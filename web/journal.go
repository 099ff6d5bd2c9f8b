package web

import (
	"fmt"
	"net/url"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/timeline"
)

// JournalPage shows the migration's history, newest first.
type JournalPage struct {
	Still
	Filters []Filter
	Days    []Day
	Turn    Turn
}

// Day groups the events of one day.
type Day struct {
	Title string
	Lines []Line
}

// Line is one event in the history.
type Line struct {
	timeline.Event
	Time, Icon, Word string
	Raw              string // the URL of its journal entries as JSON
}

// NewJournalPage shows the events that match a filter: "", "people" or "trouble".
func NewJournalPage(s status.Status, events []timeline.Event, show string, page int, notice *Notice, now time.Time) JournalPage {
	out := JournalPage{Still: newSubpage(s, "/journal", notice, now)}
	pageURL := func(show string, page int) string { return listURL("/journal", s.Name, show, page) }
	out.Again = pageURL(show, page)
	var rows []timeline.Event
	for _, f := range []struct {
		key, title string
		matches    func(timeline.Event) bool
	}{
		{"", "all", func(timeline.Event) bool { return true }},
		{"people", "by operators", func(a timeline.Event) bool { return a.Who != "" }},
		{"trouble", "trouble", func(a timeline.Event) bool { return a.End == timeline.Failed || a.Incident }},
	} {
		found := slices.DeleteFunc(slices.Clone(events), func(a timeline.Event) bool { return !f.matches(a) })
		out.Filters = append(out.Filters, Filter{f.title, pageURL(f.key, 1), len(found), f.key == show})
		if f.key == show {
			rows = found
		}
	}
	slices.Reverse(rows)
	out.Turn = paginate(len(rows), page, func(page int) string { return pageURL(show, page) })
	for _, a := range rowsOnPage(rows, out.Turn) {
		day := a.At.UTC().Format("Monday, 2 January 2006")
		if len(out.Days) == 0 || out.Days[len(out.Days)-1].Title != day {
			out.Days = append(out.Days, Day{Title: day})
		}
		last := &out.Days[len(out.Days)-1]
		last.Lines = append(last.Lines, line(s.Name, a))
	}
	return out
}

func line(name string, a timeline.Event) Line {
	l := Line{Event: a, Time: a.At.UTC().Format("15:04:05"), Raw: fmt.Sprintf("/api/v1/migrations/%s/journal?after=%d", url.PathEscape(name), a.Seq-1)}
	switch a.End {
	case timeline.Done:
		l.Icon, l.Word = "✓", "done"
	case timeline.Failed:
		l.Icon, l.Word = "✗", "failed"
	case timeline.Warned:
		l.Icon, l.Word = "!", "warning"
	case timeline.Running:
		l.Icon, l.Word = "▶", "running"
	case timeline.Said:
		l.Icon = "·"
	}
	return l
}
