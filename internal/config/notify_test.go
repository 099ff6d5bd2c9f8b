package config_test

import (
	"strings"
	"testing"

	"migrator/internal/config"
)

func withReceiver(t *testing.T, receiver string) string {
	t.Helper()
	return editMinimal(t, approve, approve+"    notify: {receivers: ["+receiver+"]}\n")
}

func TestPagerDutyReceiver_DefaultsToTheUSEndpoint(t *testing.T) {
	const eu = "https://events.eu.pagerduty.com/v2/enqueue"
	for extra, want := range map[string]string{"": "https://events.pagerduty.com/v2/enqueue", `, url: "` + eu + `"`: eu} {
		r := mustParse(t, withReceiver(t, "{name: pd, kind: pagerduty, routing_key: {env: KEY}"+extra+"}")).Notify.Receivers[0]
		if r.URL != want || r.RoutingKey == nil {
			t.Errorf("url %q, routing key %v; want %q and a key", r.URL, r.RoutingKey, want)
		}
	}
}

func TestPagerDutyReceiver_RejectsAMissingOrInlineKey(t *testing.T) {
	const key = "0123456789abcdef0123456789abcdef"
	for _, receiver := range []string{"{name: pd, kind: pagerduty}", "{name: pd, kind: pagerduty, routing_key: " + key + "}"} {
		_, err := config.Parse("f", []byte(withReceiver(t, receiver)))
		if err == nil || !strings.Contains(err.Error(), "routing_key") || strings.Contains(err.Error(), key) {
			t.Errorf("%s: got %v, want an error that names routing_key and does not quote the key", receiver, err)
		}
	}
}

func TestNotifyPage_DefaultsToServiceURL(t *testing.T) {
	f := config.File{Service: config.Service{URL: "https://example.org/migrator"}}
	for page, want := range map[string]string{"": f.Service.URL, "https://other.example.org/": "https://other.example.org/"} {
		if got := f.WithDefaultPage(config.Migration{Notify: config.Notify{Page: page}}).Notify.Page; got != want {
			t.Errorf("notify.page %q: got %q, want %q", page, got, want)
		}
	}
}
