// Package summary formats a status as the labeled lines that a terminal shows below the headline.
package summary

import (
	"fmt"
	"strings"

	"migrator/internal/engine/status"
)

// Line is one row.
type Line struct{ Label, Text string }

// Lines leaves out the rows that have no text.
func Lines(s status.Status) (out []Line) {
	t := s.Story
	line := func(label, text string) {
		if text != "" {
			out = append(out, Line{label, text})
		}
	}
	line("Reason", t.Why)
	lead, _ := s.Lead()
	for _, changed := range lead.Diff {
		line("Changed", changed)
	}
	if t.ToDo == "nothing" { // a command to pause would confuse here
		line("Action", "none")
	} else {
		line("Action", t.ToDo)
		// Each command has a line of its own, so that it can be pasted.
		for _, c := range s.Commands() {
			line("On host", c.Host)
			line("Command", c.CLI)
		}
		if t.Skip != nil {
			line(map[string]string{"skip": "To skip", "abandon": "Or"}[t.Skip.Verb], t.Skip.CLI)
		}
	}
	for _, p := range s.OtherProblems() {
		text := strings.TrimSpace(p.Headline + " " + s.OwnAction(p))
		if p.Severity != status.SeverityNone && !p.Recovering {
			text = string(p.Severity) + ": " + text
		}
		line("Also", text)
	}
	for _, o := range s.Overrides {
		line("Override", o.Gate+" "+o.Scope())
	}
	for _, reminder := range s.Reminders {
		line("Reminder", reminder)
	}
	line("Progress", Progress(s))
	line("Revert", Revert(s.Revert))
	return out
}

// Progress is how far the migration is.
func Progress(s status.Status) string {
	out := s.Position()
	if p := s.Story.Progress; p != nil {
		out += fmt.Sprintf(", %d of %d %s done", p.Done, p.Of, p.Unit)
	}
	if s.Story.SecondsLeft != nil && s.Story.Problem == "" {
		out += ", about " + status.Lasting(*s.Story.SecondsLeft) + " left"
	}
	return out
}

// Revert is the availability with its reason.
func Revert(r status.Revert) string {
	if r.Availability == status.RevertAvailable && r.Software != "" {
		r.Note += ", with --to software"
	}
	if r.Note == "" {
		return r.Label()
	}
	return r.Label() + " (" + r.Note + ")"
}
