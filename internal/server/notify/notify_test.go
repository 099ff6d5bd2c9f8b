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

// pager refuses as many messages as it is told, and keeps the others.
type pager struct {
	*httptest.Server
	mu      sync.Mutex
	refuses int
	asked   []string // ids
	got     []string // kinds
}

func newPager(t *testing.T, refuses int) *pager {
	p := &pager{refuses: refuses}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.asked = append(p.asked, m.ID); len(p.asked) <= p.refuses {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		p.got = append(p.got, string(m.Kind))
	}))
	t.Cleanup(p.Close)
	return p
}

func (p *pager) heard() (asked, got []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.asked), slices.Clone(p.got)
}

// follow has a teller hear one status for a time, as a service that is then stopped.
func follow(t *testing.T, dir string, s status.Status, last time.Duration, receivers ...config.Receiver) []Count {
	t.Helper()
	teller := New(config.Migration{Name: s.Name, Notify: config.Notify{Receivers: receivers}}, dir, slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithTimeout(t.Context(), last)
	defer cancel()
	news := make(chan struct{}, 1)
	news <- struct{}{}
	teller.Run(ctx, news, func() status.Status { return s })
	return teller.Counts()
}

func TestAReceiverThatFailsTwiceGetsTheMessageOnceAndARestartTellsNothingAgain(t *testing.T) {
	p, dir := newPager(t, 2), t.TempDir()
	r := config.Receiver{Name: "pager", Kind: config.Webhook, URL: p.URL}
	synctest.Test(t, func(t *testing.T) {
		turn := at(status.StoryYourTurn, offers("load"))
		if got := follow(t, dir, turn, time.Hour, r); got[0] != (Count{Migration: "payments", Receiver: "pager", Sent: 1, Failed: 2}) {
			t.Errorf("counted %+v", got)
		}
		follow(t, dir, turn, time.Hour, r)
		if asked, got := p.heard(); len(asked) != 3 || asked[0] != asked[2] || !slices.Equal(got, []string{"your-turn"}) {
			t.Errorf("asked with the ids %v, got %v", asked, got)
		}
		follow(t, dir, at(status.StoryWorking, nil), 2*time.Minute, r)
		follow(t, dir, turn, time.Hour, r)
		if _, got := p.heard(); !slices.Equal(got, []string{"your-turn", "your-turn"}) {
			t.Errorf("a cause that came back: %v", got)
		}
	})
}

func TestABrokenFileOfWhatWasToldIsNoFault(t *testing.T) {
	for _, broken := range []string{"", "{", "[null]", `[{"kind":7}]`, `[{"kind":"stopped","cause":"journal","told":null}]`} {
		p, dir := newPager(t, 0), t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "told-payments.json"), []byte(broken), 0o600); err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			for range 2 {
				follow(t, dir, at(status.StoryStopped, nil), time.Minute, config.Receiver{Name: "pager", Kind: config.Webhook, URL: p.URL})
			}
		})
		if _, got := p.heard(); !slices.Equal(got, []string{"stopped"}) {
			t.Errorf("with %q it was told %v", broken, got)
		}
	}
}

// A receiver that takes a connection and never answers.
func TestAReceiverThatHangsHoldsUpNoOther(t *testing.T) {
	p, free := newPager(t, 0), make(chan struct{})
	hung := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-free }))
	t.Cleanup(func() { close(free); hung.Close() })
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	teller := New(config.Migration{Name: "payments", Notify: config.Notify{Receivers: []config.Receiver{
		{Name: "hung", Kind: config.Webhook, URL: hung.URL}, {Name: "pager", Kind: config.Webhook, URL: p.URL}}}}, dir, slog.New(slog.DiscardHandler))
	news, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		teller.Run(ctx, news, func() status.Status { return at(status.StoryStopped, nil) })
	}()
	for teller.Counts()[1].Sent == 0 { // each turn waits until the teller has taken a status
		news <- struct{}{}
	}
	cancel()
	<-ended // at once, although one receiver has not answered
	if data, err := os.ReadFile(filepath.Join(dir, "told-payments.json")); err != nil || strings.Contains(string(data), "hung") {
		t.Errorf("kept as told: %s, %v", data, err)
	}
}
