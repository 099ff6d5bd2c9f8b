package httpapi

import (
	"bufio"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
)

func get(s *Server, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://localhost:8420"+path, nil))
	return w
}

func TestAnAddressThatOthersReachNeedsAToken(t *testing.T) {
	for listen, exposed := range map[string]bool{"127.0.0.1:0": false, "localhost:0": false, "[::1]:0": false,
		":8420": true, "0.0.0.0:8420": true, "[::]:8420": true, "10.0.0.7:8420": true, "kafka-1:8420": true} {
		t.Run(listen, func(t *testing.T) {
			_, err := New(one{waiting()}, Options{Listen: listen})
			var e *ExposedError
			if errors.As(err, &e) != exposed {
				t.Errorf("without a token: %v", err)
			}
			o := Options{Listen: listen}
			withToken(&o)
			if _, err := New(one{waiting()}, o); err != nil {
				t.Errorf("with a token: %v", err)
			}
		})
	}
}

// serve runs a server on a free port until the test ends it.
func serve(t *testing.T, m *stub) (url string, stop func() error) {
	t.Helper()
	s := newServer(t, m, nil)
	if err := s.Listen(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(ctx) }()
	return s.URL(), func() error { cancel(); return <-ended }
}

func nextEvent(t *testing.T, r *bufio.Reader) string {
	t.Helper()
	var b strings.Builder
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			t.Fatalf("the stream ended after %q: %v", b.String(), err)
		}
		if line == "\n" {
			return b.String()
		}
		b.WriteString(line)
	}
}

func TestTheStreamShowsEachNewerStatusAndEndsWithTheService(t *testing.T) {
	m := waiting()
	url, stop := serve(t, m)
	answer, err := http.Get(url + "/api/v1/events")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	events := bufio.NewReader(answer.Body)
	if e := nextEvent(t, events); !strings.HasPrefix(e, "event: status\nid: 7\ndata: {") || !strings.Contains(e, `"run_status":"needs-approval"`) {
		t.Fatalf("first event %q", e)
	}
	m.publish(func(now *status.Status) { now.RunStatus, now.Seq = status.Executing, 9 })
	if e := nextEvent(t, events); !strings.HasPrefix(e, "event: status\nid: 9\n") || !strings.Contains(e, `"run_status":"executing"`) {
		t.Fatalf("second event %q", e)
	}
	begun := time.Now()
	if err := stop(); err != nil {
		t.Errorf("shutdown: %v", err)
	}
	if rest, err := io.ReadAll(events); err != nil || !strings.Contains(string(rest), "event: end") {
		t.Errorf("the stream ended with %q, %v", rest, err)
	}
	if took := time.Since(begun); took > shutdownLimit {
		t.Errorf("an open stream held the end up for %s", took)
	}
}

func TestReadersAreLetGoWhenTheyLeave(t *testing.T) {
	m := waiting()
	url, stop := serve(t, m)
	ctx, leave := context.WithCancel(t.Context())
	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, url+"/api/v1/events", nil)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	nextEvent(t, bufio.NewReader(answer.Body))
	leave()
	answer.Body.Close()
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.subs) > 0 {
		t.Errorf("%d subscriptions are left", len(m.subs))
	}
}

func TestHealthIsTheServicesNotTheClusters(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*status.Status)
		status int
	}{
		"a loop that observes is well":             {func(*status.Status) {}, http.StatusOK},
		"a blocked migration is no sick service":   {func(s *status.Status) { s.Blocked = &status.Reason{What: "roll-1 failed"} }, http.StatusOK},
		"a journal that cannot be written is sick": {func(s *status.Status) { s.Blocked = &status.Reason{What: "journal: no space left", Journal: true} }, http.StatusServiceUnavailable},
		"a loop that published nothing for long": {func(s *status.Status) { old := epoch.Add(-2 * staleAfter); s.ObservedAt = &old },
			http.StatusServiceUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			m := waiting()
			row.change(&m.now)
			if w := get(newServer(t, m, withToken), "/healthz"); w.Code != row.status {
				t.Errorf("HTTP %d, want %d: %s", w.Code, row.status, w.Body)
			}
		})
	}
}

func TestThePageShowsWhatNodesSayAsText(t *testing.T) {
	m := waiting()
	hostile := `<script>alert("x")</script>`
	m.now.Story.Headline = hostile
	m.now.Gates = []status.Gate{{Name: "running", Verdict: "fail", Evidence: hostile, ToDo: hostile, Source: hostile}}
	m.now.Nodes = []status.Node{{ID: 1, Role: "broker", Host: hostile, Unknown: hostile}}
	m.now.Plan.Steps[0].Actions = []status.Action{{ID: "stop-1", State: "failed", Error: hostile}}
	for _, path := range []string{"/", "/fragment?name=payments"} {
		w := get(newServer(t, m, nil), path)
		if w.Code != http.StatusOK || strings.Contains(w.Body.String(), "<script>alert") {
			t.Errorf("%s: HTTP %d, hostile text is markup:\n%s", path, w.Code, w.Body)
		}
		if csp := w.Header().Get("Content-Security-Policy"); !strings.HasPrefix(csp, "default-src 'self';") {
			t.Errorf("%s: CSP %q", path, csp)
		}
	}
}

func TestTheFactsHoldNoFileContent(t *testing.T) {
	encoded := base64.StdEncoding.EncodeToString([]byte(secretFile)) // how JSON represents bytes
	w := get(newServer(t, waiting(), nil), "/api/v1/migrations/payments/facts")
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"SHA256":"ab"`) || strings.Contains(w.Body.String(), "hunter2") || strings.Contains(w.Body.String(), encoded) {
		t.Errorf("HTTP %d: %s", w.Code, w.Body)
	}
}

func TestMetricsTellTheStatusAndNothingThatIsUnknown(t *testing.T) {
	w := get(newServer(t, waiting(), nil), "/metrics")
	for _, line := range []string{`migrator_phase{migration="payments",phase="initial"} 1`, `migrator_phase{migration="payments",phase="finalize"} 0`,
		`migrator_run_status{migration="payments",run_status="needs-approval"} 1`, `migrator_journal_seq{migration="payments"} 7`} {
		if !strings.Contains(w.Body.String(), line+"\n") {
			t.Errorf("no line %s", line)
		}
	}
	for _, absent := range []string{"migrator_canary_", "migrator_epoch_margin{", "migrator_soak_elapsed"} {
		if strings.Contains(w.Body.String(), "\n"+absent) {
			t.Errorf("%s has a sample although it is unknown", absent)
		}
	}
}

// A planned file may hold secrets: only one that a person is to write now is given.
func TestAPlannedFileIsGivenOnlyWhileItIsToBeWrittenByHand(t *testing.T) {
	s, err := New(one{waiting()}, Options{Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	if w := get(s, "/api/v1/migrations/payments/files/c0ffee"); w.Code != http.StatusOK || w.Body.String() != "broker.id=2\n" || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("answered %d %q, Cache-Control %q", w.Code, w.Body.String(), w.Header().Get("Cache-Control"))
	}
	if w := get(s, "/api/v1/migrations/payments/files/decade"); w.Code < 400 || !strings.Contains(w.Body.String(), `"no-file"`) {
		t.Errorf("another file: %d %s", w.Code, w.Body.String())
	}
}

// Watchers and load balancers ask with HEAD.
func TestEveryPageAnswersHEAD(t *testing.T) {
	url, stop := serve(t, waiting())
	for _, path := range []string{"/", "/healthz", "/metrics", "/api/v1/migrations", "/api/v1/migrations/payments", "/api/v1/events", "/static/live.js"} {
		r, err := http.Head(url + path)
		if err != nil {
			t.Fatal(err)
		}
		if body, err := io.ReadAll(r.Body); r.StatusCode != http.StatusOK || len(body) > 0 || err != nil {
			t.Errorf("%s: HTTP %d with %d bytes, %v", path, r.StatusCode, len(body), err)
		}
		if err := r.Body.Close(); err != nil {
			t.Error(err)
		}
	}
	if err := stop(); err != nil {
		t.Error(err)
	}
}

func TestAReaderIsToldOfStoriesOnlyWhenOneChanges(t *testing.T) {
	m := waiting()
	url, stop := serve(t, m)
	answer, err := http.Get(url + "/api/v1/events?of=story")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	events := bufio.NewReader(answer.Body)
	nextEvent(t, events)
	left := 9.0
	m.publish(func(now *status.Status) { now.Seq, now.Story.SecondsLeft = 8, &left })
	m.publish(func(now *status.Status) { now.Seq, now.Story.Headline = 9, "Restarting broker 2." })
	if e := nextEvent(t, events); !strings.HasPrefix(e, "event: story\nid: 9\n") || !strings.Contains(e, "Restarting broker 2.") || strings.Contains(e, `"gates"`) {
		t.Errorf("event %q", e)
	}
	if err := stop(); err != nil {
		t.Error(err)
	}
}

func TestAStreamOfTheJournalGoesOnWhereItBrokeOff(t *testing.T) {
	url, stop := serve(t, waiting())
	r, err := http.NewRequest(http.MethodGet, url+"/api/v1/events?of=journal", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Last-Event-ID", "6")
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	if e := nextEvent(t, bufio.NewReader(answer.Body)); !strings.HasPrefix(e, "event: entry\nid: 7\n") || !strings.Contains(e, `"kind":"bound"`) {
		t.Errorf("event %q", e)
	}
	if err := stop(); err != nil {
		t.Error(err)
	}
}

func TestWhatAClientHasIsNotSentAgain(t *testing.T) {
	m := waiting()
	s := newServer(t, m, nil)
	const path = "/api/v1/migrations/payments"
	tag := get(s, path).Header().Get("ETag")
	ask := func() int {
		r := httptest.NewRequest(http.MethodGet, "http://localhost:8420"+path, nil)
		r.Header.Set("If-None-Match", tag)
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, r)
		return w.Code
	}
	if code := ask(); code != http.StatusNotModified {
		t.Errorf("HTTP %d for what the client has", code)
	}
	m.publish(func(now *status.Status) { now.Seq++ })
	if code := ask(); code != http.StatusOK {
		t.Errorf("HTTP %d for what is new", code)
	}
}

func TestABrowserIsShownAPageAndAProgramAProblem(t *testing.T) {
	s := newServer(t, waiting(), nil)
	for accept, want := range map[string]string{"text/html,*/*;q=0.8": "text/html", "*/*": "application/problem+json"} {
		r := httptest.NewRequest(http.MethodGet, "http://localhost:8420/?name=orders", nil)
		r.Header.Set("Accept", accept)
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, r)
		if kind := w.Header().Get("Content-Type"); w.Code != http.StatusNotFound || !strings.HasPrefix(kind, want) || !strings.Contains(w.Body.String(), "orders") {
			t.Errorf("%s: HTTP %d %s %q", accept, w.Code, kind, w.Body)
		}
	}
}

func TestSignIn_IsAStyledPageThatNamesThePassword(t *testing.T) {
	s := newServer(t, waiting(), withToken)
	r := httptest.NewRequest(http.MethodGet, "http://localhost:8420/", nil)
	r.Header.Set("Accept", "text/html")
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r)
	prompts := w.Code == http.StatusUnauthorized && w.Header().Get("WWW-Authenticate") != ""
	if !prompts || !strings.Contains(w.Body.String(), "the token as the password") {
		t.Errorf("HTTP %d %v: %s", w.Code, w.Header(), w.Body)
	}
	for path, want := range map[string]int{"/static/style.css": http.StatusOK, "/static/../api/v1/migrations": http.StatusNotFound} {
		if got := get(s, path); got.Code != want {
			t.Errorf("%s without a token: HTTP %d", path, got.Code)
		}
	}
}

func TestManual_IsLinkedAndHasAFrontPage(t *testing.T) {
	s := newServer(t, waiting(), nil)
	for _, path := range []string{"/manual", "/manual/"} {
		front := get(s, path).Header().Get("Location")
		if get(s, cmp.Or(front, path)).Code != http.StatusOK || !strings.Contains(get(s, "/").Body.String(), `href="`+front+`"`) {
			t.Errorf("%s leads to %q", path, front)
		}
	}
}
