package calendar

import (
	"testing"
	"time"
	_ "time/tzdata"
)

func TestNext(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	const layout = "2006-01-02 15:04 -07"
	saturdays := func(from, to int) []Hours { return []Hours{{[]time.Weekday{time.Saturday}, from, to}} }
	sundays := func(from, to int) []Hours { return []Hours{{[]time.Weekday{time.Sunday}, from, to}} }
	freeze := func(day int) []Dates {
		date := time.Date(2027, 1, day, 0, 0, 0, 0, time.UTC)
		return []Dates{{date, date}}
	}
	night := saturdays(22*60, 4*60)
	for _, tt := range []struct {
		name       string
		c          Calendar
		from       string
		need       time.Duration
		start, end string
	}{
		{"before it opens", Calendar{Weekly: night}, "2027-01-01 12:00 +01", time.Hour, "2027-01-02 22:00 +01", "2027-01-03 04:00 +01"},
		{"after midnight", Calendar{Weekly: night}, "2027-01-03 01:00 +01", 3 * time.Hour, "2027-01-03 01:00 +01", "2027-01-03 04:00 +01"},
		{"too little is left", Calendar{Weekly: night}, "2027-01-03 01:01 +01", 3 * time.Hour, "2027-01-09 22:00 +01", "2027-01-10 04:00 +01"},
		{"at its end", Calendar{Weekly: night}, "2027-01-03 04:00 +01", 0, "2027-01-09 22:00 +01", "2027-01-10 04:00 +01"},
		{"a freeze begins at midnight", Calendar{Weekly: night, Freezes: freeze(3)}, "2027-01-01 12:00 +01", time.Hour, "2027-01-02 22:00 +01", "2027-01-03 00:00 +01"},
		{"only a freeze", Calendar{Freezes: append(freeze(1), freeze(5)...)}, "2027-01-01 12:00 +01", time.Hour, "2027-01-02 00:00 +01", "2027-01-05 00:00 +01"},
		{"adjacent hours are one window", Calendar{Weekly: append(sundays(180, 480), night...)}, "2027-01-01 12:00 +01", 9 * time.Hour, "2027-01-02 22:00 +01", "2027-01-03 08:00 +01"},
		{"the night that is an hour shorter", Calendar{Weekly: night}, "2027-03-27 12:00 +01", 6 * time.Hour, "2027-04-03 22:00 +02", "2027-04-04 04:00 +02"},
		{"the night that is an hour longer", Calendar{Weekly: night}, "2027-01-01 12:00 +01", 7 * time.Hour, "2027-10-30 22:00 +02", "2027-10-31 04:00 +01"},
		{"a start that is skipped", Calendar{Weekly: sundays(150, 240)}, "2027-03-27 12:00 +01", 0, "2027-03-28 03:00 +02", "2027-03-28 04:00 +02"},
		{"a start that is repeated", Calendar{Weekly: sundays(150, 240)}, "2027-10-30 12:00 +02", 0, "2027-10-31 02:30 +02", "2027-10-31 04:00 +01"},
		{"never long enough", Calendar{Weekly: night}, "2027-01-01 12:00 +01", 8 * time.Hour, "", ""},
	} {
		from, err := time.Parse(layout, tt.from)
		if err != nil {
			t.Fatal(err)
		}
		tt.c.Zone = berlin
		w, ok := tt.c.Next(from, tt.need)
		start, end := w.Start.In(berlin).Format(layout), w.End.In(berlin).Format(layout)
		if ok != (tt.start != "") || ok && (start != tt.start || end != tt.end) {
			t.Errorf("%s: %s to %s (%v), want %s to %s", tt.name, start, end, ok, tt.start, tt.end)
		}
	}
}
