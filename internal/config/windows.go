package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // small images have no zone files

	"migrator/internal/base/calendar"
)

// Windows are the times at which plans and drills may start.
type Windows struct {
	calendar.Calendar
	// Waits is true if a rolling restart stops between batches when its window ends.
	Waits bool
}

type rawWindows struct {
	Zone text `yaml:"zone"`
	Open []struct {
		Days  texts `yaml:"days"`
		Hours text  `yaml:"hours"`
	} `yaml:"open"`
	Freeze  texts `yaml:"freeze"`
	Overrun text  `yaml:"overrun"`
}

func (c *checker) windows(at string, raw *rawWindows, m *Migration) {
	if raw == nil {
		return
	}
	w := &Windows{Calendar: calendar.Calendar{Zone: time.UTC}}
	m.Windows = w
	if name, ok := c.required(at+".zone", raw.Zone, "the time zone of the windows, such as Europe/Berlin or UTC"); ok {
		if zone, err := time.LoadLocation(name); err == nil && name != "Local" {
			w.Zone = zone
		} else {
			c.add(at+".zone", "%q is not a time zone: write its IANA name, such as Europe/Berlin, America/New_York or UTC", name)
		}
	}
	for i, open := range raw.Open {
		here := fmt.Sprintf("%s.open[%d]", at, i)
		h := calendar.Hours{Days: c.weekdays(here+".days", open.Days), To: 24 * 60}
		if v, ok := c.scalar(here+".hours", open.Hours); ok {
			if h.From, h.To, ok = parseHours(v); !ok {
				c.add(here+".hours", "%q is not a range of hours: write two different times on a 24-hour clock, such as 22:00-04:00", v)
			}
		}
		w.Weekly = append(w.Weekly, h)
	}
	freezes, _ := c.items(at+".freeze", raw.Freeze.listed(), "[2026-12-24, 2026-12-31..2027-01-03]")
	for i, v := range freezes {
		dates, ok := parseDates(v)
		if !ok {
			c.add(fmt.Sprintf("%s.freeze[%d]", at, i), "%q is not a date or a range of dates: write 2026-12-24, or 2026-12-31..2027-01-03 with the earlier date first", v)
		}
		w.Freezes = append(w.Freezes, dates)
	}
	if len(raw.Open) == 0 && len(freezes) == 0 {
		c.addMissing(at+".open", "the weekly hours, such as [{days: Mon-Thu, hours: 22:00-04:00}], or else dates in `freeze`")
	}
	overrun := "finish"
	c.word(at+".overrun", raw.Overrun, []string{"finish", "wait"}, &overrun)
	w.Waits = overrun == "wait"
}

// weekdays reads names and ranges, which may wrap around the weekend. Without any, it is every day.
func (c *checker) weekdays(at string, raw texts) []time.Weekday {
	names, _ := c.items(at, raw.listed(), "[Mon-Thu, Sat]")
	if !raw.set {
		names = []string{"Sun-Sat"}
	} else if len(names) == 0 {
		c.add(at, "empty: list the days, or omit the key for every day")
	}
	var days []time.Weekday
	for _, name := range names {
		from, to, isRange := strings.Cut(name, "-")
		if !isRange {
			to = from
		}
		first, last := weekday(from), weekday(to)
		if first < 0 || last < 0 {
			c.add(at, "%q is not a day or a range of days: write Mon, Tue, Wed, Thu, Fri, Sat or Sun, or a range such as Mon-Thu", name)
			continue
		}
		for i := range (last-first+7)%7 + 1 {
			days = append(days, time.Weekday((first+i)%7))
		}
	}
	return days
}

func weekday(name string) int {
	name = strings.ToLower(strings.TrimSpace(name))
	return slices.IndexFunc([]string{"sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"},
		func(day string) bool { return len(name) >= 3 && strings.HasPrefix(day, name) })
}

var hoursPattern = regexp.MustCompile(`^([01]?\d|2[0-3]):([0-5]\d) *[-–] *([01]?\d|2[0-4]):([0-5]\d)$`)

func parseHours(v string) (from, to int, ok bool) {
	m := hoursPattern.FindStringSubmatch(v)
	if m == nil {
		return 0, 0, false
	}
	number := func(i int) int { n, _ := strconv.Atoi(m[i]); return n } // digits by the pattern
	from, to = number(1)*60+number(2), number(3)*60+number(4)
	return from, to, from != to && to <= 24*60
}

func parseDates(v string) (calendar.Dates, bool) {
	from, to, isRange := strings.Cut(v, "..")
	if !isRange {
		to = from
	}
	first, err1 := time.Parse(time.DateOnly, strings.TrimSpace(from))
	last, err2 := time.Parse(time.DateOnly, strings.TrimSpace(to))
	return calendar.Dates{First: first, Last: last}, err1 == nil && err2 == nil && !last.Before(first)
}
