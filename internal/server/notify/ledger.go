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
	// settles is how long it is somebody's turn before a message says so: who approves one
	// plan after the other needs none, nor does a broker that is back at once.
	settles = 10 * time.Second
	// goneFor is how long a cause must be away to be news when it comes back.
	goneFor = time.Minute
)

// ledger is what there is to tell of one migration, and who was told. It is a fold over
// statuses and answers and reads no clock.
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

// entry is one cause, from when it was first seen until it has gone for good. What a
// restart needs to know is exported.
type entry struct {
	Kind  Kind      `json:"kind"`
	Cause string    `json:"cause"`
	Since time.Time `json:"since"`
	Told  []string  `json:"told"` // recipients that have the message, or were given up

	// Only alerts have these fields.
	Open       []string             `json:"open,omitempty"`       // recipients that are owed a resolution
	Headline   string               `json:"headline,omitempty"`   // as last sent
	Conditions []status.ConditionID `json:"conditions,omitempty"` // that have been reported
	Revision   int                  `json:"revision,omitempty"`   // counts the updates for new conditions
	Reported   time.Time            `json:"reported,omitzero"`    // first attempt to send this revision
	Ended      time.Time            `json:"ended,omitzero"`

	news      event
	gone      time.Time // since when it is away; zero: it is there
	held      time.Time // when something more urgent last held it back
	sightings map[status.ConditionID]sighting
	tries     map[string]attempt // by receiver
}

// delay is how long a cause must last before it is reported.
func (k Kind) delay() time.Duration {
	return map[Kind]time.Duration{YourTurn: settles, Warning: warningDelay}[k]
}

// see takes in a status; changed says that what a restart needs to know did.
func (l *ledger) see(s status.Status, now time.Time) (changed bool) {
	all, known := eventsIn(s)
	l.observed, l.critical = l.observed || known, s.Severity == status.SeverityCritical
	for _, e := range l.entries {
		if known && e.gone.IsZero() {
			e.gone = now
		}
	}
	for _, n := range all {
		changed = l.note(n, now) || changed
	}
	for _, e := range l.entries {
		changed = e.end(now) || changed
	}
	before := len(l.entries)
	l.entries = slices.DeleteFunc(l.entries, func(e *entry) bool {
		return !e.gone.IsZero() && now.Sub(e.gone) >= goneFor && len(e.Open) == 0
	})
	return changed || len(l.entries) < before
}

// note records that a cause is present. It returns whether the stored state changed.
func (l *ledger) note(n event, now time.Time) (changed bool) {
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
	e.news, e.gone = n, time.Time{}
	if n.later {
		e.held = now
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

// id identifies the message that the entry currently stands for.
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
		if !accepts(r, e.Kind) || now.Before(e.tries[r.Name].next) || now.Before(l.notBefore[d.lane]) {
			continue
		}
		for _, to := range recipients(r) {
			// Earlier releases stored the name of a mail receiver for all of its addresses.
			told := slices.Contains(e.Told, to) || slices.Contains(e.Told, r.Name)
			if d.resolve && l.observed && slices.Contains(e.Open, to) || !d.resolve && !told && l.ready(e, r, now) {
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
	seen := e.news.kind != "" // by this service, not only by the one before
	lasted := now.Sub(e.Since) >= e.Kind.delay() && now.Sub(e.held) >= e.Kind.delay()
	paged := r.Kind == config.PagerDuty && e.Kind == Stopped && l.critical // one page for one outage
	return seen && e.gone.IsZero() && !e.news.later && lasted && !paged
}

// begin records that a delivery starts. PagerDuty may accept an event whose response is
// lost, and it ignores a resolve for an unknown key, so an attempt already counts as open.
func (d delivery) begin(now time.Time) {
	if d.resolve || !d.entry.Kind.isAlert() {
		return
	}
	d.entry.Headline = d.entry.news.headline
	if d.entry.Reported.IsZero() {
		d.entry.Reported = now
	}
	if d.receiver.Kind == config.PagerDuty {
		d.entry.Open = union(d.entry.Open, d.to)
	}
}

// heard records the result of a delivery. It returns true if the message is dropped.
func (l *ledger) heard(d delivery, accepted []string, err error, now time.Time) (dropped bool) {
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
		delete(e.tries, name)
		return false
	}
	limit := patience
	if d.resolve || e.Kind == Critical {
		limit = alertPatience
	}
	t := e.tries[name].failed(now)
	if now.Sub(t.first) >= limit {
		e.Told = union(e.Told, d.to)
		if d.resolve {
			e.Open = lists.Without(e.Open, d.to)
		}
		return true
	}
	if e.tries == nil {
		e.tries = map[string]attempt{}
	}
	e.tries[name] = t
	return false
}

func union(list, more []string) []string { return append(lists.Without(list, more), more...) }
