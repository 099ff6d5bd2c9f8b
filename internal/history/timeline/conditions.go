package timeline

import (
	"cmp"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases/record"
)

// condition adds an event for the start or end of an outage or a warning.
func (t *builder) condition(e record.Event) {
	switch c := e.Body.Condition; {
	case e.Kind == record.KindRaised && c.Critical:
		t.addEvent(e, Failed, c.Cause, "critical: %s", c.Headline)
	case e.Kind == record.KindRaised:
		t.addEvent(e, Warned, c.Cause, "warning: %s", c.Headline)
	case c.Waived:
		t.addEvent(e, Warned, "", "not resolved, but overridden or no longer tracked after %s: %s", humanize.Age(c.Until.Sub(c.Since)), c.Headline)
	case c.Unobserved:
		t.addEvent(e, Done, "", "resolved while migrator was not running: %s", c.Headline)
	case c.Recurrences > 0:
		t.addEvent(e, Done, "", "resolved after %d occurrences in %s: %s", c.Recurrences+1, humanize.Age(c.Until.Sub(c.Since)), c.Headline)
	default:
		t.addEvent(e, Done, "", "resolved after %s: %s", humanize.Age(c.Until.Sub(c.Since)), c.Headline)
	}
	last := &t.events[len(t.events)-1]
	last.Nodes, last.Incident = e.Body.Condition.Nodes, true
}

// addRecoveredApplications reports the real end of an overridden stop, whose condition ended earlier.
func (t *builder) addRecoveredApplications(e record.Event) {
	incidents := cmp.Or(e.Body.Traffic, &record.Traffic{}).Incidents
	for _, i := range incidents {
		if i.Ended && slices.ContainsFunc(t.overridden, func(was traffic.Incident) bool { return was.Application == i.Application }) {
			t.addEvent(e, Done, "", "%s continued after its overridden stop, or was deleted", i.Application)
			t.events[len(t.events)-1].Incident = true
		}
	}
	t.overridden = slices.DeleteFunc(slices.Clone(incidents), func(i traffic.Incident) bool { return !i.Overridden() })
}
