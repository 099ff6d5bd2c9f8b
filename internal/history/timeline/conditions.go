package timeline

import (
	"migrator/internal/base/humanize"
	"migrator/internal/phases/record"
)

// condition tells the start or the end of an outage or a warning.
func (t *builder) condition(e record.Event) {
	switch c := e.Body.Condition; {
	case e.Kind == record.KindRaised && c.Critical:
		t.say(e, Failed, c.Cause, "critical: %s", c.Headline)
	case e.Kind == record.KindRaised:
		t.say(e, Warned, c.Cause, "warning: %s", c.Headline)
	case c.Unobserved:
		t.say(e, Done, "", "resolved while migrator was not running: %s", c.Headline)
	case c.Recurrences > 0:
		t.say(e, Done, "", "resolved after %d occurrences in %s: %s", c.Recurrences+1, humanize.Age(c.Until.Sub(c.Since)), c.Headline)
	default:
		t.say(e, Done, "", "resolved after %s: %s", humanize.Age(c.Until.Sub(c.Since)), c.Headline)
	}
	last := &t.acts[len(t.acts)-1]
	last.Nodes, last.Incident = e.Body.Condition.Nodes, true
}
