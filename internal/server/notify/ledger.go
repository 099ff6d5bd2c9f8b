package notify

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/engine/status"
)

const (
	// actionDelay debounces requests for operator action. No message is needed if an operator
	// approves plans back to back, or if a broker recovers immediately.
	actionDelay = 10 * time.Second
	// forgetAfter is how long a cause must be absent before a recurrence is reported again.
	forgetAfter = time.Minute
)

// ledger tracks the events of one migration and their deliveries. It depends only on statuses and
// delivery results, and never reads the clock.
type ledger struct {
	migration string
	entries   []*entry

	observed  bool               // this process has seen the cluster
	critical  bool               // the latest status is critical
	notBefore map[lane]time.Time // from Retry-After
}

// lane carries one message at a time. Each receiver has a separate lane for critical
// alerts, so that they never wait for another message.
type lane struct {
	receiver string
	critical bool
}

// entry tracks one cause from its first occurrence until it expires. The exported fields persist
// across restarts.
type entry struct {
	Kind  Kind      `json:"kind"`
	Cause string    `json:"cause"`
	Since time.Time `json:"since"`
	Told  []string  `json:"told"` // recipients for which the message was delivered or dropped

	// Only alerts have these fields.
	Open       []string             `json:"open,omitempty"`       // recipients that are owed a resolution
	Headline   string               `json:"headline,omitempty"`   // as last sent
	Conditions []status.ConditionID `json:"conditions,omitempty"` // that have been reported
	Revision   int                  `json:"revision,omitempty"`   // counts the updates for new conditions
	Reported   time.Time            `json:"reported,omitzero"`    // first attempt to send this revision
	Ended      time.Time            `json:"ended,omitzero"`
	Outage     status.ConditionID   `json:"outage,omitempty"` // that this revision adds
	Page       string               `json:"page,omitempty"`   // names the incident of the latest added outage
	Pages      []string             `json:"pages,omitempty"`  // all such incidents, which end with the alert

	event        event
	clearedAt    time.Time // when the cause cleared; zero while it is present
	suppressedAt time.Time // when a more urgent event last suppressed it
	sightings    map[status.ConditionID]sighting
	attempts     map[string]attempt // by receiver
}

// delay is how long a cause must last before it is reported.
func (k Kind) delay() time.Duration {
	return map[Kind]time.Duration{YourTurn: actionDelay, Warning: warningDelay}[k]
}

// observe updates the ledger from a status. It returns whether the stored state changed.
func (l *ledger) observe(s status.Status, now time.Time) (changed bool) {
	all, known := eventsIn(s)
	l.observed, l.critical = l.observed || known, s.Severity == status.SeverityCritical
	for _, e := range l.entries {
		if known && e.clearedAt.IsZero() {
			e.clearedAt = now
		}
	}
	for _, n := range all {
		changed = l.recordEvent(n, now) || changed
	}
	for _, e := range l.entries {
		changed = e.end(now) || changed
	}
	before := len(l.entries)
	l.entries = slices.DeleteFunc(l.entries, func(e *entry) bool {
		return !e.clearedAt.IsZero() && now.Sub(e.clearedAt) >= forgetAfter && len(e.Open) == 0
	})
	return changed || len(l.entries) < before
}

// recordEvent records that a cause is present. It returns whether the stored state changed.
func (l *ledger) recordEvent(n event, now time.Time) (changed bool) {
	i := slices.IndexFunc(l.entries, func(e *entry) bool { return e.Kind == n.kind && e.Cause == n.cause })
	if i < 0 && n.kind.isAlert() {
		i = slices.IndexFunc(l.entries, func(e *entry) bool { return e.Kind == n.kind })
	}
	if i < 0 {
		l.entries, i = append(l.entries, &entry{}), len(l.entries)
	}
	e := l.entries[i]
	if e.Kind == "" || e.Cause != n.cause || !e.Ended.IsZero() {
		e.reopen(n, now)
		changed = true
	}
	e.event, e.clearedAt = n, time.Time{}
	if n.suppressed {
		e.suppressedAt = now
	} else if len(n.conditions) > 0 && e.track(n.conditions, now) {
		changed = true
	}
	return changed
}

// delivery is one attempt to send a message to a receiver.
type delivery struct {
	entry    *entry
	id       string // of the message
	resolve  bool
	lane     lane
	receiver config.Receiver
	to       []string // the recipients that do not have the message yet
}

// id identifies the entry's current message.
func (e *entry) id(migration string) string {
	key := migration + "\x00" + string(e.Kind) + "\x00" + e.Cause + "\x00" + e.Since.UTC().Format(time.RFC3339Nano)
	if e.Revision > 0 {
		key += "\x00" + strconv.Itoa(e.Revision)
	}
	if !e.Ended.IsZero() {
		key += "\x00" + string(Resolved)
	}
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:16])
}

// due lists the messages that can be sent to a receiver now, oldest first. A cause that
// has cleared in the meantime is no longer reported.
func (l *ledger) due(r config.Receiver, now time.Time) []delivery {
	var out []delivery
	for _, e := range l.entries {
		d := delivery{entry: e, resolve: !e.Ended.IsZero(), receiver: r, lane: lane{r.Name, e.Kind == Critical}}
		if !accepts(r, e.Kind) || !e.attempts[r.Name].due(now) || now.Before(l.notBefore[d.lane]) {
			continue
		}
		for _, to := range recipients(r) {
			notified := slices.Contains(e.Told, to)
			if d.resolve && l.observed && slices.Contains(e.Open, to) || !d.resolve && !notified && l.ready(e, r, now) {
				d.to = append(d.to, to)
			}
		}
		if len(d.to) > 0 {
			d.id = e.id(l.migration)
			out = append(out, d)
		}
	}
	return out
}

// ready reports whether the cause of an entry is present and has lasted long enough.
func (l *ledger) ready(e *entry, r config.Receiver, now time.Time) bool {
	seen := e.event.kind != "" // observed by this process, not only loaded from the state file
	lasted := now.Sub(e.Since) >= e.Kind.delay() && now.Sub(e.suppressedAt) >= e.Kind.delay()
	paged := r.TracksIncidents() && e.Kind == Stopped && l.critical // one page for one outage
	return seen && e.clearedAt.IsZero() && !e.event.suppressed && lasted && !paged
}

// begin records that a delivery starts. An incident tracker may accept an event whose response is
// lost, and it ignores a resolve for an unknown key, so an attempt already counts as open.
func (d delivery) begin(now time.Time) {
	if d.resolve || !d.entry.Kind.isAlert() {
		return
	}
	d.entry.Headline = d.entry.event.headline
	if d.entry.Reported.IsZero() {
		d.entry.Reported = now
	}
	if d.receiver.TracksIncidents() {
		d.entry.Open = union(d.entry.Open, d.to)
	}
}

// recordResult records the result of a delivery. It returns true if the message is dropped.
func (l *ledger) recordResult(d delivery, accepted []string, err error, now time.Time) (dropped bool) {
	e, name := d.entry, d.receiver.Name
	if wait := retryAfter(err); wait > 0 {
		if l.notBefore == nil {
			l.notBefore = map[lane]time.Time{}
		}
		l.notBefore[d.lane] = now.Add(wait)
	}
	if d.resolve {
		e.Open = lists.Without(e.Open, accepted)
	} else if resolves(d.receiver, e.Kind) {
		e.Open = union(e.Open, accepted)
	}
	if d.id != e.id(l.migration) {
		return false // the entry changed during the attempt, and has another message to send
	}
	e.Told = union(e.Told, accepted)
	if err == nil {
		delete(e.attempts, name)
		return false
	}
	limit := patience
	if d.resolve || e.Kind == Critical {
		limit = alertPatience
	}
	t := e.attempts[name].failed(now)
	if now.Sub(t.first) >= limit {
		e.Told = union(e.Told, d.to)
		if d.resolve {
			e.Open = lists.Without(e.Open, d.to)
		}
		return true
	}
	if e.attempts == nil {
		e.attempts = map[string]attempt{}
	}
	t.rejected = isPermanent(err)
	e.attempts[name] = t
	return t.rejected
}

func union(list, more []string) []string { return append(lists.Without(list, more), more...) }
