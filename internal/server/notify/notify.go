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

// Notifier sends the notifications of one migration.
type Notifier struct {
	name      string
	notify    config.Notify
	statePath stateFile
	incident  string // see Message
	log       *slog.Logger

	mu     sync.Mutex
	counts []Count
}

// Count contains the delivery counters of one receiver since the service started.
type Count struct {
	Migration, Receiver string
	Sent, Failed, Lost  uint64 // delivered messages, failed attempts, dropped messages
}

// New returns a Notifier that persists its delivery state in dir.
func New(m config.Migration, dir string, log *slog.Logger) *Notifier {
	n := &Notifier{name: m.Name, notify: m.Notify, statePath: stateFilePath(dir, m.Name), log: log.With("cluster", m.Name)}
	for _, r := range m.Notify.Receivers {
		n.counts = append(n.counts, Count{Migration: m.Name, Receiver: r.Name})
	}
	return n
}

// Disabled reports whether there are no receivers, in which case Run is not needed.
func (n *Notifier) Disabled() bool { return len(n.notify.Receivers) == 0 }

// Counts returns the delivery counters of all receivers.
func (n *Notifier) Counts() []Count {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.counts)
}

// deliveryResult is the outcome of one delivery attempt.
type deliveryResult struct {
	delivery
	kind     Kind
	accepted []string
	err      error
}

// Run reads the status on every update until ctx is done. Messages are sent in goroutines, one at a
// time in each lane, so that a hanging receiver does not block the others.
func (n *Notifier) Run(ctx context.Context, updates <-chan struct{}, read func() status.Status) {
	var wg sync.WaitGroup
	l := n.loadLedger()
	results := make(chan deliveryResult, 2*len(n.notify.Receivers)) // one slot per lane, so that senders never block
	busy := map[lane]bool{}
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	current := read() // a migration that is broken from the start may never publish
	for {
		changed := false
		select {
		case <-ctx.Done():
			wg.Wait()
			close(results)
			n.drainResults(l, results)
			return
		case <-updates:
			current = read()
		case <-ticker.C:
		case res := <-results:
			busy[res.lane], changed = false, true
			n.recordResult(l, res)
		}
		changed = l.observe(current, time.Now()) || changed
		var starting []delivery
		for _, r := range n.notify.Receivers {
			for _, d := range l.due(r, time.Now()) {
				if !busy[d.lane] {
					busy[d.lane], starting = true, append(starting, d)
					d.begin(time.Now())
				}
			}
		}
		if changed || len(starting) > 0 {
			n.saveLedger(l) // before sending, so that an incident is resolved even after a crash
		}
		for _, d := range starting {
			m := newMessage(d.entry, current, n.notify.Page, time.Now())
			m.Incident = n.incident
			wg.Go(func() {
				defer panics.Contain(ctx)
				_, accepted, err := send(ctx, d.receiver, d.to, m)
				results <- deliveryResult{d, m.Kind, accepted, err}
			})
		}
	}
}

// drainResults records the deliveries that completed during shutdown. Interrupted deliveries are
// retried after the next start.
func (n *Notifier) drainResults(l *ledger, results <-chan deliveryResult) {
	for res := range results {
		if len(res.accepted) > 0 {
			n.recordResult(l, res)
			n.saveLedger(l)
		}
	}
}

// recordResult updates the ledger and the counters, and logs a failed delivery.
func (n *Notifier) recordResult(l *ledger, res deliveryResult) {
	dropped := l.recordResult(res.delivery, res.accepted, res.err, time.Now())
	n.mu.Lock()
	defer n.mu.Unlock()
	c := &n.counts[slices.IndexFunc(n.counts, func(c Count) bool { return c.Receiver == res.receiver.Name })]
	if len(res.accepted) > 0 {
		c.Sent++
	}
	if res.err == nil {
		return
	}
	if c.Failed++; dropped {
		c.Lost++
	}
	n.log.Warn("a notification was not delivered", "receiver", c.Receiver, "kind", string(res.kind), "given_up", dropped, "error", res.err.Error())
}
