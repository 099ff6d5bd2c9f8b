package monitoring

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"migrator/internal/base/buildinfo"
	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/server/notify"
	"migrator/test/monitoring/promtest"
)

// One migration serves all of these checks, because it runs in real time.
func TestPrometheus_ReportsAnOutageOfARunningMigration(t *testing.T) {
	receiver, alerts := alertWebhook(t)
	s := startService(t, receiver)
	prom := promtest.Start(t, promtest.Options{Target: s.url, Token: token})

	s.advanceTo("finalize")
	s.waitFor("both drills", func(st status.Status) bool { return st.Drill != nil && st.Drill.Verdict == "pass" })
	for _, expr := range []string{
		`migrator_phase{migration="payments",phase="dual-write"} == 1`,
		`migrator_severity{severity="none"} == 1`,
		`migrator_quorum_voters{kind="alive"} == 3`,
		`migrator_canary_acked_total > 0`,
		fmt.Sprintf(`migrator_build_info{version=%q}`, buildinfo.Current().Release),
		`go_goroutines > 0`,
		`process_resident_memory_bytes > 0`,
	} {
		prom.Wait(expr, limit)
	}
	if fired := prom.Fired("warning", "critical"); len(fired) > 0 || len(alerts) > 0 {
		t.Errorf("a healthy migration fired %v and sent %d alerts", fired, len(alerts))
	}
	// A warning fires only after minutes, so check for its cause too.
	if got := prom.Query(`max_over_time(migrator_condition[1h]) or max_over_time(migrator_scrape_error[1h]) > 0`); len(got) > 0 {
		t.Errorf("a healthy migration reported %v", got)
	}

	_, controllers := s.sim.NodeIDs()
	for _, id := range controllers[:2] {
		s.sim.Crash(id, true)
	}
	prom.Wait(`ALERTS{alertname="MigratorCritical",alertstate="firing",migration="payments",condition="quorum-unavailable"}`, limit)
	if m := nextAlert(t, alerts); m.Kind != notify.Critical || m.Severity != status.SeverityCritical || len(m.Conditions) == 0 {
		t.Errorf("got %+v, want a critical alert", m)
	}

	for _, id := range controllers[:2] {
		s.sim.Repair(id)
	}
	prom.Wait(`migrator_severity{severity="none"} == 1 unless on () ALERTS{severity=~"warning|critical"}`, limit)
	for m := nextAlert(t, alerts); m.Kind != notify.Resolved; m = nextAlert(t, alerts) {
		if m.Kind != notify.Critical { // a slow machine can see an update of the alert
			t.Errorf("got %+v, want the resolution", m)
		}
	}

	if got := tiles(t, prom, "payments")["Active conditions"]; !slices.Equal(got, []tile{{"payments: none", "green"}}) {
		t.Errorf("Grafana shows the conditions %v for a healthy cluster", got)
	}

	s.stop()
	prom.Wait(`ALERTS{alertname="MigratorTargetDown"}`, limit) // pending; promtool tests its delay
	checkDashboardOfDeadService(t, prom)

	for _, expr := range dashboardQueries(t) {
		if len(prom.Query("last_over_time(("+expr+")[10m:1s]) or ("+expr+")")) == 0 {
			t.Errorf("the Grafana query %s returns nothing", expr)
		}
	}
}

// alertWebhook is a receiver that passes on the notifications about severity.
func alertWebhook(t *testing.T) (config.Receiver, <-chan notify.Message) {
	alerts := make(chan notify.Message, 100)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m notify.Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		if m.Kind == notify.Critical || m.Kind == notify.Warning || m.Kind == notify.Resolved {
			alerts <- m
		}
	}))
	t.Cleanup(server.Close)
	return config.Receiver{Name: "hook", Kind: config.Webhook, URL: server.URL}, alerts
}

func nextAlert(t *testing.T, alerts <-chan notify.Message) notify.Message {
	t.Helper()
	select {
	case m := <-alerts:
		return m
	case <-time.After(limit):
		t.Fatal("timed out waiting for a notification")
		return notify.Message{}
	}
}
