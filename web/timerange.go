package web

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"migrator/internal/history/series"
)

// TimeRange selects what the charts show. The zero value is the whole migration.
type TimeRange struct {
	Last        time.Duration
	From, Until time.Time
}

const rangeLayout = "2006-01-02T15:04:05"

// ParseTimeRange reads the parameters last, from and until.
func ParseTimeRange(query url.Values) (r TimeRange, err error) {
	if text := query.Get("last"); text != "" {
		if r.Last, err = time.ParseDuration(text); err != nil || r.Last <= 0 {
			return r, fmt.Errorf("last=%q is not a duration such as 15m or 24h", text)
		}
	}
	for name, field := range map[string]*time.Time{"from": &r.From, "until": &r.Until} {
		text := strings.Replace(strings.TrimSpace(query.Get(name)), " ", "T", 1) // as in the captions of the charts
		if strings.Count(text, ":") == 1 {                                       // seconds are optional
			text += ":00"
		}
		if *field, err = time.Parse(rangeLayout, text); err != nil && text != "" {
			return r, fmt.Errorf("%s=%q is not a time in UTC such as 2027-01-09 22:00", name, query.Get(name))
		}
	}
	if !r.Until.IsZero() && r.Until.Before(r.From) {
		return r, fmt.Errorf("the time range ends before it begins: swap from and until")
	}
	return r, nil
}

func (r TimeRange) apply(c series.Curves, now time.Time) series.Curves {
	if r.Last > 0 {
		return c.Between(now.Add(-r.Last), time.Time{})
	}
	return c.Between(r.From, r.Until)
}

// query continues the page's URL.
func (r TimeRange) query() (text string) {
	if r.Last > 0 {
		return "&last=" + r.Last.String()
	}
	if !r.From.IsZero() {
		text = "&from=" + r.FromText()
	}
	if !r.Until.IsZero() {
		text += "&until=" + r.UntilText()
	}
	return text
}

// FromText is the start as the form shows it.
func (r TimeRange) FromText() string { return fieldValue(r.From) }

// UntilText is the end as the form shows it.
func (r TimeRange) UntilText() string { return fieldValue(r.Until) }

func fieldValue(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(rangeLayout)
}

// maxPhaseRanges bounds the list after repeated reverts.
const maxPhaseRanges = 5

func rangeFilters(page string, chosen TimeRange, spans []series.Span) []Filter {
	filter := func(title string, r TimeRange) Filter {
		return Filter{Title: title, URL: page + r.query(), Here: r.query() == chosen.query()}
	}
	var phases []Filter
	for _, s := range slices.Backward(spans) {
		if s.Name != "" && len(phases) < maxPhaseRanges {
			phases = slices.Insert(phases, 0, filter(s.Name, TimeRange{From: s.From, Until: s.Until}))
		}
	}
	return append([]Filter{filter("All", TimeRange{}), filter("Last 15 min", TimeRange{Last: 15 * time.Minute}), filter("Last hour", TimeRange{Last: time.Hour}),
		filter("Last 24 h", TimeRange{Last: 24 * time.Hour})}, phases...)
}
