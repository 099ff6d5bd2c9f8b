package web

import (
	"fmt"
	"net/url"
	"slices"
	"time"

	"migrator/internal/base/lists"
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
	Parts            []Line // the steps of a rolling restart
}

// NewJournalPage shows the events that match a filter: "", "people" or "trouble".
func NewJournalPage(s status.Status, events []timeline.Event, show string, page int, notice *Notice, now time.Time) JournalPage {
	out := JournalPage{Still: newSubpage(s, "/journal", notice, now)}
	pageURL := func(show string, page int) string { return listURL("/journal", s.Name, show, page) }
	out.Again = pageURL(show, page)
	var rows []timeline.Row
	for _, f := range []struct {
		key, title string
		matches    func(timeline.Event) bool
	}{
		{"", "all", func(timeline.Event) bool { return true }},
		{"people", "by operators", func(a timeline.Event) bool { return a.Who != "" }},
		{"trouble", "trouble", func(a timeline.Event) bool { return a.End == timeline.Failed || a.End == timeline.Warned || a.Incident }},
	} {
		found := slices.DeleteFunc(timeline.Rows(events), func(row timeline.Row) bool { return !f.matches(row.Event) })
		out.Filters = append(out.Filters, Filter{f.title, pageURL(f.key, 1), len(found), f.key == show})
		if f.key == show {
			rows = found
		}
	}
	slices.Reverse(rows)
	out.Turn = paginate(len(rows), page, func(page int) string { return pageURL(show, page) })
	out.Days = byDay(s.Name, rowsOnPage(rows, out.Turn))
	return out
}

func byDay(name string, rows []timeline.Row) (days []Day) {
	for _, row := range rows {
		title := row.At.UTC().Format("Monday, 2 January 2006")
		if len(days) == 0 || days[len(days)-1].Title != title {
			days = append(days, Day{Title: title})
		}
		l, last := line(name, row.Event), &days[len(days)-1]
		l.Parts = lists.Map(row.Parts, func(part timeline.Event) Line { return line(name, part) })
		last.Lines = append(last.Lines, l)
	}
	return days
}

func line(name string, a timeline.Event) Line {
	l := Line{Event: a, Time: a.At.UTC().Format("15:04:05"), Icon: icon(string(a.End)), Word: string(a.End),
		Raw: fmt.Sprintf("/api/v1/migrations/%s/journal?after=%d", url.PathEscape(name), a.Seq-1)}
	if a.End == timeline.Said {
		l.Icon = "·"
	}
	return l
}
