package notify

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
)

// refusingPagerDuty responds with an error to the requests numbered first to last.
func refusingPagerDuty(t *testing.T, code int, retryAfter string, first, last int32) (config.Migration, *atomic.Int32) {
	requests := new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if n := requests.Add(1); first <= n && n <= last {
			w.Header().Set("Retry-After", retryAfter)
			w.WriteHeader(code)
		}
	}))
	t.Cleanup(server.Close)
	r := config.Receiver{Name: "pd", Kind: config.PagerDuty, URL: server.URL, RoutingKey: secretFile(t, routingKey)}
	return config.Migration{Name: "payments", Notify: config.Notify{Receivers: []config.Receiver{r}}}, requests
}

func TestTry_RetriesAsTheReceiverAsks(t *testing.T) {
	type outcome struct {
		requests, failures int32
		waited             time.Duration
	}
	for name, tt := range map[string]struct {
		code        int
		retryAfter  string
		first, last int32
		want        outcome
	}{
		"throttled trigger": {429, "45", 1, 1, outcome{7, 0, 45 * time.Second}},
		"throttled resolve": {429, "45", 2, 2, outcome{7, 0, 45 * time.Second}},
		"always throttled":  {503, "10", 1, 99, outcome{3, 3, 20 * time.Second}},
		"long delay":        {429, "600", 1, 1, outcome{1, 3, 0}},
		"invalid triggers":  {400, "", 1, 99, outcome{3, 3, 0}},
		"invalid resolve":   {400, "", 2, 2, outcome{6, 1, 0}},
	} {
		m, requests := refusingPagerDuty(t, tt.code, tt.retryAfter, tt.first, tt.last)
		var got outcome
		var announced time.Duration
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			Try(t.Context(), m, func(r TestResult) {
				if r.Error != "" {
					got.failures++
				}
			}, func(_ string, pause time.Duration) { announced += pause })
			got.requests, got.waited = requests.Load(), time.Since(start)
		})
		if got != tt.want || announced != got.waited {
			t.Errorf("%s: got %+v with announced pauses of %s, want %+v", name, got, announced, tt.want)
		}
	}
}

func TestAnnounce_HonorsRetryAfter(t *testing.T) {
	m, _ := refusingPagerDuty(t, http.StatusTooManyRequests, "5", 1, 1)
	synctest.Test(t, func(t *testing.T) {
		if failures := Announce(t.Context(), m, PlanEvent{Kind: QuorumPlanFailed}); len(failures) > 0 {
			t.Error(failures)
		}
	})
}
