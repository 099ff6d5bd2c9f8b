package httpapi

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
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
