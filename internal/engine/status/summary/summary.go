// Package summary formats a status as the labeled lines that a terminal shows below the headline.
package summary

import (
	"fmt"
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
)

// Line is one row.
type Line struct {
	Label, Text string
	Kind        Kind
}

// Kind tells a view with little room which rows it needs.
type Kind int

const (
	// Advice explains the headline, and says what to do.
	Advice Kind = iota
	// Concern is a further problem, an override or a reminder.
	Concern
	// Background is everything else.
	Background
)

// CommandLabel marks a line that is meant to be pasted.
const CommandLabel = "Command"

// Lines leaves out the rows that have no text.
func Lines(s status.Status) (out []Line) {
	t := s.Story
	line := func(kind Kind, label, text string) {
		if text != "" {
			out = append(out, Line{label, text, kind})
		}
	}
	line(Advice, "Reason", t.Why)
	for _, p := range s.OtherProblems() {
		if p.Severity != status.SeverityNone && !p.Recovering {
			p.Headline = string(p.Severity) + ": " + p.Headline
		}
		line(Concern, "Also", p.Title())
	}
	for _, p := range s.Problems {
		for _, changed := range p.Diff {
			line(Advice, "Changed", changed)
		}
	}
	out = append(out, actionLines(s)...)
	for _, p := range s.OpenProblems() {
		if link := (Line{"Manual", "docs/" + p.Manual, Background}); p.Manual != "" && !p.Recovering && !slices.Contains(out, link) {
			out = append(out, link)
		}
	}
	line(Background, "Armed", s.Armed)
	for _, o := range s.Overrides {
		line(Concern, "Override", o.Gate+" "+o.Scope())
	}
	for _, reminder := range s.Reminders() {
		line(Concern, "Reminder", reminder)
	}
	line(Background, "Progress", Progress(s))
	line(Background, "Revert", Revert(s.Revert))
	return out
}

// actionLines gives each command a line of its own, so that it can be pasted.
func actionLines(s status.Status) (out []Line) {
	actions, commands := s.Actions(), s.Commands()
	if len(actions) == 0 {
		return []Line{{"Action", "none", Advice}}
	}
	nextCommand := func() {
		if commands[0].Host != "" {
			out = append(out, Line{"On host", commands[0].Host, Advice})
		}
		out, commands = append(out, Line{CommandLabel, commands[0].CLI, Advice}), commands[1:]
	}
	for i, r := range actions {
		label := "Action"
		if len(actions) > 1 {
			label = fmt.Sprint("Action ", i+1)
		}
		if out = append(out, Line{label, r.Action, Advice}); r.Command != nil && slices.Index(commands, *r.Command) == 0 {
			nextCommand()
		}
	}
	for len(commands) > 0 {
		nextCommand()
	}
	if skip := s.Story.Skip; skip != nil {
		out = append(out, Line{map[string]string{"skip": "To skip", "abandon": "Or"}[skip.Verb], skip.CLI, Advice})
	}
	return out
}

// Progress is how far the migration is.
func Progress(s status.Status) string {
	out := s.Position()
	if p := s.Story.Progress; p != nil {
		out += fmt.Sprintf(", %d of %d %s done", p.Done, p.Of, p.Unit)
	}
	if s.Story.State == status.StoryWorking && s.Story.Problem == "" {
		return lists.Join(", ", out, s.TimeLeft())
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
