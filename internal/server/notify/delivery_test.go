package notify

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
)

func TestMail_RejectedRecipientDoesNotBlockTheOthers(t *testing.T) {
	p, dir := startSMTPServer(t, nil, false), t.TempDir()
	p.record(&p.unknown, "TO:<gone@example.org>")
	r := config.Receiver{Name: "team", Kind: config.Mail, Server: p.address, Security: "none", From: "migrator@example.org",
		To: []string{"first@example.org", "gone@example.org", "Last <last@example.org>"}}
	delivered := []string{"TO:<first@example.org>", "TO:<last@example.org>"}
	check := func(when string, letters int, want ...string) {
		t.Helper()
		if got := p.snapshot(&p.to); len(p.snapshot(&p.messages)) != letters || !slices.Equal(got, want) {
			t.Errorf("%s: %d messages to %v, want %d to %v", when, len(p.snapshot(&p.messages)), got, letters, want)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		if c := runNotifier(t, dir, with(status.QuorumUnavailable), 10*time.Minute, r)[0]; c.Sent != 1 || c.Failed < 3 {
			t.Errorf("counted %+v", c)
		}
		runNotifier(t, dir, with(status.QuorumUnavailable), 10*time.Minute, r)
		check("after retries and a restart", 1, delivered...)
		p.mu.Lock()
		p.unknown = nil
		p.mu.Unlock()
		runNotifier(t, dir, with(status.QuorumUnavailable), 10*time.Minute, r)
		check("after the mailbox was created", 2, append(delivered, "TO:<gone@example.org>")...)
	})
}

func TestMail_ErrorNamesTheRejectedRecipient(t *testing.T) {
	p := startSMTPServer(t, nil, false)
	p.record(&p.unknown, "TO:<gone@example.org>")
	r := config.Receiver{Kind: config.Mail, Server: p.address, Security: "none", From: "migrator@example.org", To: []string{"gone@example.org", "ops@example.org"}}
	if _, err := sendAll(t, r, blockedMessage()); err == nil || !strings.Contains(err.Error(), "recipient gone@example.org was rejected: 550") {
		t.Errorf("got %v", err)
	}
}

func TestRetryAfter_Parse(t *testing.T) {
	date := func(d time.Duration) string { return noon.Add(d).Format(http.TimeFormat) }
	for _, tt := range []struct {
		value, date string
		want        time.Duration
	}{
		{"120", "", 2 * time.Minute},
		{"86400", "", maxRetryAfter},
		{"99999999999999999999999", "", maxRetryAfter},
		{date(time.Minute), "", time.Minute},
		{date(time.Hour + time.Minute), date(time.Hour), time.Minute}, // the receiver's clock is an hour ahead
		{date(24 * time.Hour), "", maxRetryAfter},
		{date(-time.Minute), "", 0},
		{"-5", "", 0},
		{"soon", "", 0},
		{"", "", 0},
	} {
		if got := parseRetryAfter(http.Header{"Retry-After": {tt.value}, "Date": {tt.date}}, noon); got != tt.want {
			t.Errorf("%q: got %s, want %s", tt.value, got, tt.want)
		}
	}
}

func TestRetryAfter_DelaysEveryMessageToTheReceiver(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 1 {
			w.Header().Set("Retry-After", "120")
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}))
	t.Cleanup(server.Close)
	twoMessages := newStatus(status.StoryStopped, withSoakReset("no-restarts: broker 1", 0))
	for last, want := range map[time.Duration]int32{118 * time.Second: 1, 123 * time.Second: 3} {
		requests.Store(0)
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			runNotifier(t, dir, twoMessages, last, config.Receiver{Name: "pager", Kind: config.Webhook, URL: server.URL})
		})
		if got := requests.Load(); got != want {
			t.Errorf("%d requests within %s, want %d", got, last, want)
		}
	}
}

func TestCritical_DoesNotWaitForAnotherMessage(t *testing.T) {
	kinds := make(chan Kind, 10)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m Message
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		if kinds <- m.Kind; m.Kind != Critical {
			<-r.Context().Done()
		}
	}))
	t.Cleanup(server.Close)
	teller := New(config.Migration{Name: "payments", Notify: config.Notify{Receivers: []config.Receiver{{Name: "pager", Kind: config.Webhook, URL: server.URL}}}},
		t.TempDir(), slog.New(slog.DiscardHandler))
	var current atomic.Pointer[status.Status]
	current.Store(new(changed(with(), blockedAt(noon))))
	ctx, cancel := context.WithCancel(t.Context())
	news, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		teller.Run(ctx, news, func() status.Status { return *current.Load() })
	}()
	first := <-kinds
	current.Store(new(changed(with(status.QuorumUnavailable), blockedAt(noon))))
	news <- struct{}{}
	if second := <-kinds; first != Stopped || second != Critical || teller.Counts()[0].Failed > 0 {
		t.Errorf("got %s, then %s, with %+v; want the critical alert while the first request hangs", first, second, teller.Counts())
	}
	cancel()
	<-ended
}
