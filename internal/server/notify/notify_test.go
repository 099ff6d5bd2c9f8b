package notify

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
)

// pager is a fake webhook that rejects a given number of requests and records the rest.
type pager struct {
	*httptest.Server
	mu       sync.Mutex
	failures int
	ids      []string // message IDs of all requests
	got      []string // kinds of the accepted messages
}

func newPager(t *testing.T, failures int) *pager {
	p := &pager{failures: failures}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.ids = append(p.ids, m.ID); len(p.ids) <= p.failures {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		p.got = append(p.got, string(m.Kind))
	}))
	t.Cleanup(p.Close)
	return p
}

func (p *pager) received() (ids, got []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.ids), slices.Clone(p.got)
}

// runNotifier runs a notifier on a constant status for a duration, then stops it.
func runNotifier(t *testing.T, dir string, s status.Status, duration time.Duration, receivers ...config.Receiver) []Count {
	t.Helper()
	notifier := New(config.Migration{Name: s.Name, Notify: config.Notify{Receivers: receivers}}, dir, slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithTimeout(t.Context(), duration)
	defer cancel()
	updates := make(chan struct{}, 1)
	updates <- struct{}{}
	notifier.Run(ctx, updates, func() status.Status { return s })
	return notifier.Counts()
}

func TestNotifier_DeliversOnceAcrossRetriesAndRestarts(t *testing.T) {
	p, dir := newPager(t, 2), t.TempDir()
	r := config.Receiver{Name: "pager", Kind: config.Webhook, URL: p.URL}
	synctest.Test(t, func(t *testing.T) {
		pending := newStatus(status.StoryYourTurn, withOfferedPlan("load"))
		if got := runNotifier(t, dir, pending, time.Hour, r); got[0] != (Count{Migration: "payments", Receiver: "pager", Sent: 1, Failed: 2}) {
			t.Errorf("counted %+v", got)
		}
		runNotifier(t, dir, pending, time.Hour, r)
		if ids, got := p.received(); len(ids) != 3 || ids[0] != ids[2] || !slices.Equal(got, []string{"your-turn"}) {
			t.Errorf("requests had IDs %v, delivered %v", ids, got)
		}
		runNotifier(t, dir, newStatus(status.StoryWorking, nil), 2*time.Minute, r)
		runNotifier(t, dir, pending, time.Hour, r)
		if _, got := p.received(); !slices.Equal(got, []string{"your-turn", "your-turn"}) {
			t.Errorf("a recurring cause: %v", got)
		}
	})
}

func TestNotifier_ToleratesCorruptStateFile(t *testing.T) {
	for _, broken := range []string{"", "{", "[null]", `[{"kind":7}]`, `[{"kind":"stopped","cause":"journal","told":null}]`} {
		p, dir := newPager(t, 0), t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "told-payments.json"), []byte(broken), 0o600); err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			for range 2 {
				runNotifier(t, dir, newStatus(status.StoryStopped, nil), time.Minute, config.Receiver{Name: "pager", Kind: config.Webhook, URL: p.URL})
			}
		})
		if _, got := p.received(); !slices.Equal(got, []string{"stopped"}) {
			t.Errorf("with state file %q, the receiver got %v", broken, got)
		}
	}
}

// The hanging receiver accepts the connection but never responds.
func TestNotifier_HangingReceiverDoesNotBlockOthers(t *testing.T) {
	p, free := newPager(t, 0), make(chan struct{})
	hung := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-free }))
	t.Cleanup(func() { close(free); hung.Close() })
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	notifier := New(config.Migration{Name: "payments", Notify: config.Notify{Receivers: []config.Receiver{
		{Name: "hung", Kind: config.Webhook, URL: hung.URL}, {Name: "pager", Kind: config.Webhook, URL: p.URL}}}}, dir, slog.New(slog.DiscardHandler))
	updates, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		notifier.Run(ctx, updates, func() status.Status { return newStatus(status.StoryStopped, nil) })
	}()
	for notifier.Counts()[1].Sent == 0 { // each iteration blocks until the notifier receives the update
		updates <- struct{}{}
	}
	cancel()
	<-ended // returns immediately, although one receiver has not responded
	if data, err := os.ReadFile(filepath.Join(dir, "told-payments.json")); err != nil || strings.Contains(string(data), "hung") {
		t.Errorf("recorded as delivered: %s, %v", data, err)
	}
}
