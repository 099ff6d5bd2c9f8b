package timeline

import (
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/phases/record"
)

// soak is what the history has said about the soak, whose entries repeat its whole state.
type soak struct {
	required     time.Duration
	started      bool
	paused       bool
	resetBecause string    // until the clock counts again
	heldAt       time.Time // since when the clock has stood without an event that says so
}

// briefHold is a wait for the first passing polls, which is not worth an event.
const briefHold = time.Minute

func (t *builder) addSoak(e record.Event) {
	s := e.Body.Soak
	switch {
	case s.Required == 0: // a drill outside a soak has these entries too
	case s.Interruption != "":
		t.addEvent(e, Said, s.PausedBy.String(), "the soak clock stopped")
		t.soak.paused = true
	case s.Elapsed >= s.Required:
		t.addEvent(e, Done, "", "completed a soak of %s", humanize.Span(s.Required))
	case s.HasLeader && t.soak.required != 0 && s.Required != t.soak.required:
		t.addEvent(e, Said, "", "the required soak time changed to %s", humanize.Span(s.Required))
	case s.RestartedBecause != "": // every later entry repeats the cause, such as the one after a drill
		if s.Elapsed > 0 {
			t.soak.resetBecause = ""
		} else if s.RestartedBecause != t.soak.resetBecause {
			t.addEvent(e, Said, s.ResetBy.String(), "the soak was reset")
			t.soak.resetBecause = s.RestartedBecause
		}
	case s.Elapsed == 0 && !t.soak.started:
		t.addEvent(e, Said, "", "started a soak of %s", humanize.Span(s.Required))
		t.soak = soak{started: true}
	}
	if t.soak.required, t.soak.heldAt = s.Required, (time.Time{}); s.PausedBecause != "" {
		t.soak.heldAt = e.Time
	}
}

// addSoakClock adds an event for a periodic clock entry only if the clock paused or resumed.
func (t *builder) addSoakClock(e record.Event) {
	c := e.Body.SoakClock
	paused := c.PausedBecause != ""
	wasHeldLong := !t.soak.heldAt.IsZero() && e.Time.Sub(t.soak.heldAt) > briefHold
	switch {
	case paused && !t.soak.paused:
		t.addEvent(e, Said, c.PausedBy.String(), "the soak clock stopped")
	case !paused && (t.soak.paused || wasHeldLong):
		t.addEvent(e, Said, "", "the soak clock resumed")
	}
	t.soak.paused, t.soak.heldAt = paused, time.Time{}
	if c.Elapsed > 0 {
		t.soak.resetBecause = ""
	}
}
