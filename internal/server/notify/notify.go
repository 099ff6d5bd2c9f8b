// Package notify sends changes of the published status to the receivers in
// migrations.yaml. It makes no decisions, and nothing waits for it.
package notify

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/engine/status"
)

// Notifier tells of one migration.
type Notifier struct {
	name      string
	notify    config.Notify
	statePath file
	incident  string // see Message
	log       *slog.Logger

	mu     sync.Mutex
	counts []Count
}

// Count is how messages fared with one receiver since the service began.
type Count struct {
	Migration, Receiver string
	Sent, Failed, Lost  uint64 // messages that arrived, tries that failed, messages given up
}

// New makes a teller that keeps what was told in a folder.
func New(m config.Migration, dir string, log *slog.Logger) *Notifier {
	t := &Notifier{name: m.Name, notify: m.Notify, statePath: fileOf(dir, m.Name), log: log.With("cluster", m.Name)}
	for _, r := range m.Notify.Receivers {
		t.counts = append(t.counts, Count{Migration: m.Name, Receiver: r.Name})
	}
	return t
}

// Disabled says that nobody is to be told: nothing needs to be followed.
func (t *Notifier) Disabled() bool { return len(t.notify.Receivers) == 0 }

// Counts are the figures of all receivers.
func (t *Notifier) Counts() []Count {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.counts)
}

// answer is what became of one try.
type answer struct {
	delivery
	kind     Kind
	accepted []string
	err      error
}

// Run reads the status at each news of it until ctx ends. Messages are sent beside this
// loop, one at a time in each lane, so that a receiver that hangs holds up no other.
func (t *Notifier) Run(ctx context.Context, news <-chan struct{}, read func() status.Status) {
	var wg sync.WaitGroup
	l := t.read()
	answers := make(chan answer, 2*len(t.notify.Receivers)) // room for every lane: nobody waits for this loop
	busy := map[lane]bool{}
	look := time.NewTicker(time.Second)
	defer look.Stop()
	now := read() // a migration that is broken from the start may never publish
	for {
		changed := false
		select {
		case <-ctx.Done():
			wg.Wait()
			close(answers)
			t.end(l, answers)
			return
		case <-news:
			now = read()
		case <-look.C:
		case a := <-answers:
			busy[a.lane], changed = false, true
			t.heard(l, a)
		}
		changed = l.see(now, time.Now()) || changed
		var starting []delivery
		for _, r := range t.notify.Receivers {
			for _, d := range l.due(r, time.Now()) {
				if !busy[d.lane] {
					busy[d.lane], starting = true, append(starting, d)
					d.begin(time.Now())
				}
			}
		}
		if changed || len(starting) > 0 {
			t.write(l) // before sending, so that an incident is resolved even after a crash
		}
		for _, d := range starting {
			m := messageOf(d.entry, now, t.notify.Page, time.Now())
			m.Incident = t.incident
			wg.Go(func() {
				defer panics.Contain(ctx)
				_, accepted, err := send(ctx, d.receiver, d.to, m)
				answers <- answer{d, m.Kind, accepted, err}
			})
		}
	}
}

// end takes in what arrived as the service stopped; what was cut off is tried again by
// the next one.
func (t *Notifier) end(l *ledger, answers <-chan answer) {
	for a := range answers {
		if len(a.accepted) > 0 {
			t.heard(l, a)
			t.write(l)
		}
	}
}

// heard counts an answer and logs what did not arrive.
func (t *Notifier) heard(l *ledger, a answer) {
	dropped := l.heard(a.delivery, a.accepted, a.err, time.Now())
	t.mu.Lock()
	defer t.mu.Unlock()
	c := &t.counts[slices.IndexFunc(t.counts, func(c Count) bool { return c.Receiver == a.receiver.Name })]
	if len(a.accepted) > 0 {
		c.Sent++
	}
	if a.err == nil {
		return
	}
	if c.Failed++; dropped {
		c.Lost++
	}
	t.log.Warn("a notification was not delivered", "receiver", c.Receiver, "kind", string(a.kind), "given_up", dropped, "error", a.err.Error())
}
