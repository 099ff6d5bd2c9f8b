package notify

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/phases/record"
)

// An alert is an entry whose end is reported too. A migration has at most one alert of
// each kind, however many conditions contribute to it.

const (
	// warningDelay is how long a warning must last before it is reported.
	warningDelay = 2 * time.Minute
	// resolveDelay is how long the cause of an alert must be absent before the alert is
	// resolved. It keeps a flapping cluster from opening one alert after another.
	resolveDelay = 15 * time.Second
	// updateInterval is the shortest time between two messages about the same alert.
	updateInterval = time.Minute
	// maxPages bounds the further incidents that a flapping cluster opens during one alert.
	maxPages = 10
)

func (k Kind) isAlert() bool { return k == Critical || k == Warning || k == Stopped }

// accepts reports whether a receiver gets messages of a kind. An incident tracker gets only alerts,
// because anything else would open an incident that nothing resolves.
func accepts(r config.Receiver, k Kind) bool { return !r.TracksIncidents() || k.isAlert() }

// resolves reports whether a receiver is notified of the end of an alert. A blocked plan ends when
// an operator acts, so only an incident tracker needs that notification.
func resolves(r config.Receiver, k Kind) bool {
	return k.isAlert() && (k != Stopped || r.TracksIncidents())
}

// sighting is when a condition was first and last seen.
type sighting struct{ first, last time.Time }

// reopen reuses the entry of an alert for its next occurrence. Open is kept: a recipient
// that has not received the last resolution gets the next one instead.
func (e *entry) reopen(n event, now time.Time) {
	if len(e.Open) == 0 {
		e.Pages = nil
	}
	*e = entry{Kind: n.kind, Cause: n.cause, Since: now, Told: []string{}, Open: e.Open, Pages: e.Pages, Headline: e.Headline}
}

// track reports the alert again when it has gained a condition, so that an old alert
// cannot hide a new outage. It returns whether the stored state changed.
func (e *entry) track(conditions []status.ConditionID, now time.Time) bool {
	if e.sightings == nil {
		e.sightings = map[status.ConditionID]sighting{}
		for _, id := range e.Conditions {
			e.sightings[id] = sighting{now, now}
		}
	}
	if e.Reported.IsZero() {
		e.Conditions = conditions // the message that is still to be sent reports them all
	}
	gained := false
	for _, id := range conditions {
		seen, ok := e.sightings[id]
		if !ok {
			seen.first = now
		}
		e.sightings[id] = sighting{seen.first, now}
		gained = gained || !slices.Contains(e.Conditions, id) && now.Sub(seen.first) >= e.Kind.delay()
	}
	before := len(e.Conditions)
	for id, seen := range e.sightings {
		if now.Sub(seen.last) >= forgetAfter {
			delete(e.sightings, id)
			e.Conditions = slices.DeleteFunc(slices.Clone(e.Conditions), func(other status.ConditionID) bool { return other == id })
		}
	}
	if !gained || now.Sub(e.Reported) < updateInterval {
		return len(e.Conditions) != before
	}
	e.Revision++
	if e.Outage = e.newOutage(); e.Outage != "" && len(e.Pages) < maxPages {
		e.Page = fmt.Sprintf("%s-%d", e.Outage, e.Revision)
		e.Pages = union(e.Pages, []string{e.Page})
	}
	e.Conditions, e.Reported, e.Told, e.attempts = conditions, time.Time{}, []string{}, nil
	return true
}

// newOutage returns a critical problem that is neither the cause nor an effect of a reported
// condition, or "". It needs an incident of its own, because an update of an open one pages nobody.
func (e *entry) newOutage() status.ConditionID {
	var effects []status.ConditionID
	for _, p := range e.event.problems {
		related := append([]status.ConditionID{p.ID}, p.Explains...)
		unreported := len(lists.Without(related, e.Conditions)) == len(related) && !slices.Contains(effects, p.ID)
		if unreported && p.Severity == status.SeverityCritical && !p.Recovering {
			return p.ID
		}
		effects = append(effects, p.Explains...)
	}
	return ""
}

// news is the text of the entry's current message.
func (e *entry) news() event {
	n := e.event
	if i := slices.IndexFunc(n.problems, func(p status.Problem) bool { return p.ID == e.Outage }); i >= 0 {
		n.headline, n.reason = n.problems[i].Headline, n.problems[i].Cause
	}
	return n
}

// end marks an alert as resolved once its cause has been absent for long enough. It
// returns whether the stored state changed.
func (e *entry) end(now time.Time) bool {
	delay := resolveDelay
	if e.event.kind == "" {
		delay = forgetAfter // restored from disk: a new process needs time to detect the condition again
	}
	if !e.Kind.isAlert() || !e.Ended.IsZero() || e.clearedAt.IsZero() || now.Sub(e.clearedAt) < delay {
		return false
	}
	e.Ended, e.attempts = e.clearedAt, nil
	return true
}

// resolution is the text of the message that ends an alert.
func (e *entry) resolution(s status.Status) event {
	const layout = "2006-01-02 15:04:05 UTC"
	what := map[Kind]string{Critical: "critical alert", Warning: "warning", Stopped: "block"}[e.Kind]
	n := event{kind: Resolved, headline: "Resolved: " + e.Headline, action: "No action needed.",
		reason: fmt.Sprintf("The %s began at %s and had cleared by %s.", what, e.Since.UTC().Format(layout), e.Ended.UTC().Format(layout))}
	waived := func(c record.Condition) bool {
		return c.Waived && !c.Until.Before(e.Since) && slices.Contains(e.Conditions, status.ConditionID(c.ID))
	}
	if i := slices.IndexFunc(s.Incidents, waived); i >= 0 {
		n.headline = "No longer tracked: " + s.Incidents[i].Headline
		n.reason = fmt.Sprintf("The %s began at %s. No recovery was observed: an operator accepted the problem, or it no longer applies to the migration.", what, e.Since.UTC().Format(layout))
	}
	if open := s.OpenProblems(); len(open) > 0 {
		n.action = remedyText(s, open[0])
	} else if s.Story.State == status.StoryStopped || s.Story.State == status.StoryYourTurn {
		n.action = actionText(s.Story)
	}
	return n
}
