package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"migrator/internal/config"
	"migrator/internal/engine/status"
)

const routingKey = "0123456789abcdef0123456789abcdef"

// eventsAPI imitates the Events API v2: it enforces the documented fields and limits, and
// tracks open incidents. It does not use the product's types.
type eventsAPI struct {
	receiver config.Receiver

	mu      sync.Mutex
	bodies  [][]byte
	log     []string // action, key and severity of each accepted event
	open    map[string]bool
	respond func(action string) int // overrides the status code; 0 accepts the event
}

func newEventsAPI(t *testing.T) *eventsAPI {
	api := &eventsAPI{open: map[string]bool{}, respond: func(string) int { return 0 }}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var e struct {
			Key     string `json:"routing_key"`
			Action  string `json:"event_action"`
			Dedup   string `json:"dedup_key"`
			Payload struct{ Summary, Source, Severity string }
		}
		valid := json.Unmarshal(body, &e) == nil && len(body) <= 512<<10 && e.Key == routingKey && e.Dedup != "" && len(e.Dedup) <= 255
		trigger := e.Action == "trigger" && e.Payload.Summary != "" && len(e.Payload.Summary) <= 1024 && e.Payload.Source != "" &&
			slices.Contains([]string{"critical", "error", "warning", "info"}, e.Payload.Severity)
		if !valid || !trigger && e.Action != "resolve" {
			t.Errorf("invalid event: %.2000s", body)
		}
		api.mu.Lock()
		defer api.mu.Unlock()
		if code := api.respond(e.Action); code != 0 {
			http.Error(w, "cannot process the event for "+e.Key, code)
			return
		}
		api.bodies, api.log = append(api.bodies, body), append(api.log, strings.TrimSpace(e.Action+" "+e.Dedup+" "+e.Payload.Severity))
		if api.open[e.Dedup] = true; !trigger {
			delete(api.open, e.Dedup)
		}
		w.WriteHeader(http.StatusAccepted)
	}))
	t.Cleanup(server.Close)
	api.receiver = config.Receiver{Name: "pd", Kind: config.PagerDuty, URL: server.URL + "/v2/enqueue", RoutingKey: secretFile(t, routingKey)}
	return api
}

func (api *eventsAPI) migration() config.Migration {
	return config.Migration{Name: "payments", Notify: config.Notify{Page: "https://migrator.example.org/", Receivers: []config.Receiver{api.receiver}}}
}

// playOutage sends the events of a warning, an outage and a blocked plan, with a service
// restart after each status.
func (api *eventsAPI) playOutage(t *testing.T) {
	outage := with(status.QuorumUnavailable, status.NodeDown)
	outage.Problems[0].Headline = strings.Repeat("ü"+hostile, 20000)
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		for _, s := range []status.Status{with(status.NodeDown), outage, changed(with(status.NodeDown), blockedAt(noon)), with(status.NodeDown), with()} {
			runNotifier(t, dir, s, 5*time.Minute, api.receiver)
		}
	})
}

func TestPagerDuty_TriggersAndResolves(t *testing.T) {
	api := newEventsAPI(t)
	api.playOutage(t)
	want := []string{
		"trigger migrator/payments/warning warning",
		"trigger migrator/payments/critical critical",
		"trigger migrator/payments/stopped error",
		"resolve migrator/payments/critical",
		"resolve migrator/payments/stopped",
		"resolve migrator/payments/warning",
	}
	if !slices.Equal(api.log, want) {
		t.Errorf("got %q, want %q", api.log, want)
	}
}

func TestPagerDuty_ErrorOmitsTheRoutingKey(t *testing.T) {
	api := newEventsAPI(t)
	api.respond = func(string) int { return http.StatusBadRequest }
	if _, err := sendAll(t, api.receiver, blockedMessage()); err == nil || !strings.Contains(err.Error(), "HTTP 400 cannot process") || strings.Contains(err.Error(), routingKey) {
		t.Errorf("got %v", err)
	}
}

func TestPagerDuty_InvalidEventIsSentAgainOnlyAfterARestart(t *testing.T) {
	api, dir := newEventsAPI(t), t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		for _, s := range []status.Status{with(status.QuorumUnavailable), with()} {
			api.respond = func(string) int { return http.StatusBadRequest }
			if c := runNotifier(t, dir, s, 10*time.Minute, api.receiver)[0]; c.Failed != 1 || c.Lost != 1 {
				t.Errorf("severity %s: counted %+v, want one attempt", s.Severity, c)
			}
			api.respond = func(string) int { return 0 }
			runNotifier(t, dir, s, 10*time.Minute, api.receiver)
		}
	})
	if want := []string{"trigger migrator/payments/critical critical", "resolve migrator/payments/critical"}; !slices.Equal(api.log, want) {
		t.Errorf("got %q, want %q", api.log, want)
	}
}

func TestTry_LeavesNoIncidentOpen(t *testing.T) {
	const real = "migrator/payments/critical"
	for name, tt := range map[string]struct {
		failedResolves int
		interrupt      bool
		events         int
	}{
		"normally":              {events: 6},
		"with a failed resolve": {failedResolves: 1, events: 6},
		"when interrupted":      {interrupt: true, events: 2},
	} {
		t.Run(name, func(t *testing.T) {
			api := newEventsAPI(t)
			api.open[real] = true
			api.respond = func(action string) int {
				if action != "resolve" || tt.failedResolves == 0 {
					return 0
				}
				tt.failedResolves--
				return http.StatusTooManyRequests
			}
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				Try(ctx, api.migration(), func(tried TestResult) {
					if tt.interrupt {
						cancel()
					} else if tried.Error != "" {
						t.Errorf("%+v", tried)
					}
				}, nil)
			})
			if len(api.log) != tt.events || len(api.open) != 1 || !api.open[real] {
				t.Errorf("open incidents %v after %q; want only the real one", api.open, api.log)
			}
		})
	}
}

func TestTry_NamesAnIncidentThatItCannotResolve(t *testing.T) {
	api := newEventsAPI(t)
	api.respond = func(action string) int { return map[string]int{"resolve": http.StatusBadGateway}[action] }
	var failures []string
	synctest.Test(t, func(t *testing.T) {
		Try(t.Context(), api.migration(), func(tried TestResult) { failures = append(failures, tried.Error) }, nil)
	})
	if !strings.Contains(strings.Join(failures, "\n"), "resolve the test incident migrator/payments/critical/test in PagerDuty manually") {
		t.Errorf("got %q", failures)
	}
}

// The schema is reference/events-v2/openapiv3.json in github.com/PagerDuty/api-schema. That
// repository has no license, so the file is not included here.
func TestPagerDuty_MatchesThePublishedSchema(t *testing.T) {
	path := os.Getenv("MIGRATOR_PAGERDUTY_SCHEMA")
	if path == "" {
		t.Skip("set MIGRATOR_PAGERDUTY_SCHEMA to the path of PagerDuty's reference/events-v2/openapiv3.json")
	}
	compiler := jsonschema.NewCompiler()
	compiler.AssertFormat()
	schema, err := compiler.Compile(path + "#/paths/~1enqueue/post/requestBody/content/application~1json/schema")
	if err != nil {
		t.Fatal(err)
	}
	validate := func(body []byte) error {
		event, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
		if err != nil {
			return err
		}
		return schema.Validate(event)
	}
	api := newEventsAPI(t)
	api.playOutage(t)
	Try(t.Context(), api.migration(), func(TestResult) {}, nil)
	if len(api.bodies) != 12 {
		t.Fatalf("got the events %q", api.log)
	}
	for _, body := range api.bodies {
		if err := validate(body); err != nil {
			t.Errorf("%v\n%s", err, body)
		}
	}
	if validate(bytes.Replace(api.bodies[0], []byte(`"severity":"warning"`), []byte(`"severity":"none"`), 1)) == nil {
		t.Error("the schema accepts an invalid severity, so it checks nothing")
	}
}

func TestPagerDuty_ANewOutagePagesWhileAnotherIsOpen(t *testing.T) {
	api, dir := newEventsAPI(t), t.TempDir()
	effect := with(status.BrokersUnavailable, status.CanaryCannotWrite, status.SafetyAlarm)
	effect.Problems[0].Explains = []status.ConditionID{status.CanaryCannotWrite}
	synctest.Test(t, func(t *testing.T) {
		for _, s := range []status.Status{with(status.SafetyAlarm), with(status.SafetyAlarm, status.BrokersUnavailable), effect, with()} {
			runNotifier(t, dir, s, 5*time.Minute, api.receiver)
		}
	})
	const first, second = "migrator/payments/critical", "migrator/payments/critical/brokers-unavailable-1"
	want := []string{"trigger " + first + " critical", "trigger " + second + " critical", "trigger " + second + " critical", "resolve " + first, "resolve " + second}
	if !slices.Equal(api.log, want) {
		t.Fatalf("got %q, want %q", api.log, want)
	}
	if !bytes.Contains(api.bodies[1], []byte("Critical: brokers-unavailable")) {
		t.Errorf("the second page does not name its outage: %s", api.bodies[1])
	}
}
