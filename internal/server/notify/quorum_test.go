package notify

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"migrator/internal/config"
)

func TestAnnounce_OpensAndResolvesPagerDutyIncident(t *testing.T) {
	events := make(chan pagerDutyEvent, 3)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var event pagerDutyEvent
		_ = json.NewDecoder(r.Body).Decode(&event)
		events <- event
	}))
	defer server.Close()
	m := config.Migration{Name: "payments", Notify: config.Notify{Receivers: []config.Receiver{{Name: "pager", Kind: config.PagerDuty, URL: server.URL}}}}
	for _, kind := range []Kind{QuorumPlanStarted, QuorumPlanFailed, QuorumPlanFinished} {
		if failures := Announce(t.Context(), m, PlanEvent{Kind: kind, Headline: "headline"}); len(failures) > 0 {
			t.Fatal(failures)
		}
	}
	close(events)
	var got []string
	for event := range events {
		if got = append(got, event.Action+" "+event.DedupKey); event.Payload != nil && event.Payload.Severity == "" {
			t.Error("PagerDuty requires a severity")
		}
	}
	if want := []string{"trigger migrator/payments/quorum-plan-failed", "resolve migrator/payments/quorum-plan-failed"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
