package waves

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/base/calendar"
	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
)

func TestCalendar_ShowsWindowsOfAnotherZoneInUTC(t *testing.T) {
	january := func(day, hour int) time.Time { return time.Date(2027, 1, day, hour, 0, 0, 0, time.UTC) }
	windows := &config.Windows{Calendar: calendar.Calendar{Zone: time.FixedZone("CET", 3600),
		Weekly:  []calendar.Hours{{Days: []time.Weekday{time.Sunday, time.Tuesday, time.Thursday}, From: 22 * 60, To: 4 * 60}},
		Freezes: []calendar.Dates{{First: january(15, 0), Last: january(16, 0)}}}}
	all := []status.Status{
		{Name: "eu", Windows: windows, RunStatus: status.Executing, Plan: &status.Plan{Name: "load"}},
		{Name: "us", Windows: windows, Plan: &status.Plan{Name: "load"}, Hold: &schedule.Hold{Until: new(january(12, 21))}},
		{Name: "done", Windows: windows, RunStatus: status.Finished},
	}
	var got []string
	for _, d := range Calendar(all, january(11, 1)) {
		for _, e := range d.Entries {
			got = append(got, fmt.Sprint(d.Start.Day(), " ", e.Kind, " ", e.Hours(d), e.Clusters))
		}
	}
	want := []string{"11 running running[eu]", "11 window until 03:00[eu us]", "12 window 21:00–03:00[eu us]", "12 scheduled 21:00[us]",
		"14 window 21:00–23:00[eu us]", "14 freeze from 23:00[eu us]", "15 freeze all day[eu us]", "16 freeze until 23:00[eu us]", "17 window 21:00–03:00[eu us]"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
