package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"migrator/internal/engine/status"
)

// printStories is what a person at a terminal reads: the story of each migration, last,
// since a terminal shows the end.
func printStories(w io.Writer, all []status.Status, now time.Time) error {
	var b strings.Builder
	for _, s := range all {
		writeStory(&b, s, now)
	}
	return printText(w, b.String())
}

func writeStory(b *strings.Builder, s status.Status, now time.Time) {
	t := s.Story
	state, since := s.Label()
	if since != nil {
		state += " for " + status.Lasting(now.Sub(*since).Seconds())
	}
	if s.Critical() {
		state += " (migrator: " + t.State.Words() + ")"
	}
	fmt.Fprintf(b, "%s  %s\n  %s\n", s.Name, state, t.Headline)
	line := func(word, text string) {
		if text != "" {
			fmt.Fprintf(b, "  %-6s %s\n", word, text)
		}
	}
	line("why", t.Why)
	if t.More > 0 {
		line("", fmt.Sprintf("and %d more: migrator status %s --all", t.More, s.Name))
	}
	todo := t.ToDo
	if t.Act != nil && todo != "" && todo != "nothing" { // beside that word a command to pause confuses
		todo += " " + t.Act.CLI
	}
	line("do", todo)
	for _, c := range s.OtherConditions() {
		line("also", string(c.Severity)+": "+c.Headline)
	}
	line("where", where(s))
}

// where is how far the migration is, and whether it can still go back.
func where(s status.Status) string {
	out := "phase " + phaseName(s)
	if p := s.Story.Progress; p != nil {
		out += fmt.Sprintf(", %d of %d %s done", p.Done, p.Of, p.Unit)
	}
	if s.Story.SecondsLeft != nil {
		out += ", about " + status.Lasting(*s.Story.SecondsLeft) + " left"
	}
	switch {
	case s.Revert.Software != "":
		out += "; way back open to Kafka " + s.Revert.Software + " (revert --to software)"
	case s.Revert.Possible && s.Phase != nil:
		out += "; way back open"
	case s.RunStatus == status.Finished || s.Revert.Unknown:
	case s.Phase != nil && s.Phase.Index() > 0:
		out += "; way back: " + s.Revert.Why
	}
	return out
}
