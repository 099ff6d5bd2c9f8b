package httpapi

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
	"migrator/internal/server/notify"
)

func TestMetrics_ExportSeriesUsedByAlerts(t *testing.T) {
	m := waiting()
	stall, yes := 12.5, true
	m.publish(func(s *status.Status) {
		s.Story.State, s.ClientStall, s.Revert = status.StoryYourTurn, &stall, status.Revert{Possible: true, Safe: &yes}
	})
	server := newServer(t, m, func(o *Options) {
		o.Now = func() time.Time { return epoch.Add(90 * time.Second) }
		o.Messages = func() []notify.Count {
			return []notify.Count{{Migration: "payments", Receiver: "pager", Sent: 3, Failed: 2, Lost: 1}}
		}
	})
	for _, line := range []string{`migrator_story_state{migration="payments",state="your-turn"} 1`, `migrator_story_state{migration="payments",state="stopped"} 0`,
		`migrator_last_round_age_seconds{migration="payments"} 90`, `migrator_way_back_open{migration="payments"} 1`, `migrator_canary_stall_seconds{migration="payments"} 12.5`,
		`migrator_notify_sent_total{migration="payments",receiver="pager"} 3`, `migrator_notify_failures_total{migration="payments",receiver="pager"} 2`,
		`migrator_notify_given_up_total{migration="payments",receiver="pager"} 1`} {
		if got := get(server, "/metrics").Body.String(); !strings.Contains(got, line+"\n") {
			t.Errorf("no line %s in\n%s", line, got)
		}
	}
	m.publish(func(s *status.Status) { s.Revert.Unknown = true })
	if got := get(server, "/metrics").Body.String(); strings.Contains(got, "\nmigrator_way_back_open") {
		t.Error("the revert metric has a sample although its value is unknown")
	}
}

// sampleOf returns the value of a migration's gauge for a status, or "" if it has no sample.
func sampleOf(t *testing.T, metric string, change func(*status.Status)) string {
	m := waiting()
	m.publish(change)
	_, rest, _ := strings.Cut(get(newServer(t, m, func(*Options) {}), "/metrics").Body.String(), metric+`{migration="payments"} `)
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

func TestMetrics_RevertFollowsItsAvailability(t *testing.T) {
	for _, tt := range []struct {
		revert status.Revert
		want   string
	}{
		{status.Revert{Availability: status.RevertAvailable, Possible: true}, "1"},
		{status.Revert{Availability: status.RevertAfterStep, Possible: true}, "1"},
		{status.Revert{Availability: status.RevertAvailable, Software: "3.9.2"}, "0"},
		{status.Revert{Availability: status.RevertOnHold, Possible: true}, "0"},
		{status.Revert{Availability: status.RevertOnHold, Unknown: true}, "0"},
		{status.Revert{Availability: status.RevertUnsafe, Unknown: true}, "0"},
		{status.Revert{Availability: status.RevertUnknown, Possible: true}, ""}, // finalize is restarting a controller
	} {
		if got := sampleOf(t, "migrator_way_back_open", func(s *status.Status) { s.Revert = tt.revert }); got != tt.want {
			t.Errorf("%+v: got %q, want %q", tt.revert, got, tt.want)
		}
	}
}

func TestMetrics_ScheduleDoesNotHideAProblem(t *testing.T) {
	window := &schedule.Hold{Reason: schedule.Window}
	for _, tt := range []struct {
		hold    *schedule.Hold
		problem status.ConditionID
		want    string
	}{{window, "", "1"}, {window, status.NodeDown, "0"}, {nil, "", "0"}} {
		got := sampleOf(t, "migrator_waiting_for_schedule", func(s *status.Status) {
			s.Hold, s.Story = tt.hold, status.Story{State: status.StoryWaiting, Problem: tt.problem}
		})
		if got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}
