package web

import (
	"fmt"
	"net/url"
	"slices"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/history/timeline"
)

// JournalPage is what was done, newest first.
type JournalPage struct {
	Still
	Filters []Filter
	Days    []Day
	Turn    Turn
}

// Day has its acts below it.
type Day struct {
	Title string
	Lines []Line
}

// Line is one act.
type Line struct {
	timeline.Event
	Time, Icon, Word string
	Raw              string // where its entries are, as JSON
}

// NewJournalPage shows the acts that pass a filter: "", "people" or "trouble".
func NewJournalPage(s status.Status, did []timeline.Event, show string, page int, notice *Notice, now time.Time) JournalPage {
	out := JournalPage{Still: still(s, "/journal", notice, now)}
	address := func(show string, page int) string { return addressOf("/journal", s.Name, show, page) }
	out.Again = address(show, page)
	var rows []timeline.Event
	for _, f := range []struct {
		key, title string
		of         func(timeline.Event) bool
	}{
		{"", "all", func(timeline.Event) bool { return true }},
		{"people", "by operators", func(a timeline.Event) bool { return a.Who != "" }},
		{"trouble", "trouble", func(a timeline.Event) bool { return a.End == timeline.Failed || a.Incident }},
	} {
		found := slices.DeleteFunc(slices.Clone(did), func(a timeline.Event) bool { return !f.of(a) })
		out.Filters = append(out.Filters, Filter{f.title, address(f.key, 1), len(found), f.key == show})
		if f.key == show {
			rows = found
		}
	}
	slices.Reverse(rows)
	out.Turn = turn(len(rows), page, func(page int) string { return address(show, page) })
	for _, a := range cut(rows, out.Turn) {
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
