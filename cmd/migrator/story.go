package main

import (
	"fmt"
	"io"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
)

// printStories prints the summary of each migration.
func printStories(w io.Writer, all []status.Status, now time.Time) error {
	out := newScreen(w)
	for i, s := range all {
		if i > 0 {
			out.printf("\n")
		}
		writeStory(out, s, now)
	}
	return out.flush()
}

func writeStory(out *screen, s status.Status, now time.Time) {
	t := s.Story
	label, since := s.Label()
	out.styled(bold, "%s", s.Name)
	out.printf("  ")
	out.styled(stateStyle(label), "%s", label)
	if since != nil {
		out.printf(" for %s", status.Lasting(now.Sub(*since).Seconds()))
	}
	if s.Critical() {
		out.printf(" (migration state: %s)", s.State())
	}
	out.printf("\n  %s\n", t.Headline)
	line := func(label, text string) {
		if text != "" {
			out.styled(faint, "  %-9s ", label+":")
			out.printf("%s\n", text)
		}
	}
	line("Reason", t.Why)
	if t.More > 0 {
		line("Also", fmt.Sprintf("%s; see `migrator status %s --all`", humanize.Count(t.More, "more cause", "more causes"), s.Name))
	}
	for _, c := range s.OtherConditions() {
		line("Also", string(c.Severity)+": "+c.Headline)
	}
	if t.ToDo == "nothing" { // a command to pause would confuse here
		line("Action", "none")
	} else {
		line("Action", t.ToDo)
		// Each command has a line of its own, so that it can be pasted.
		if t.Act != nil {
			line("Command", t.Act.CLI)
		}
		if t.Skip != nil {
			line(map[string]string{"skip": "To skip", "abandon": "Or"}[t.Skip.Verb], t.Skip.CLI)
		}
	}
	line("Progress", where(s))
	line("Revert", revertSummary(s))
}

// where is how far the migration is.
func where(s status.Status) string {
	out := s.Position()
	if p := s.Story.Progress; p != nil {
		out += fmt.Sprintf(", %d of %d %s done", p.Done, p.Of, p.Unit)
	}
	if s.Story.SecondsLeft != nil {
		out += ", about " + status.Lasting(*s.Story.SecondsLeft) + " left"
	}
	return out
}

// revertSummary is empty while there is nothing to revert.
func revertSummary(s status.Status) string {
	switch {
	case s.Revert.Software != "":
		return "possible, to Kafka " + s.Revert.Software + " (`migrator revert " + s.Name + " --to software`)"
	case s.Phase == nil || s.RunStatus == status.Finished:
		return ""
	case s.Revert.Unknown:
		return "currently unknown"
	case s.Revert.Possible && s.Revert.Safe != nil && !*s.Revert.Safe:
		return "not safe: " + s.Revert.Why
	case s.Revert.Possible:
		return "possible"
	case s.Phase.Index() > 0:
		return "not possible: " + s.Revert.Why
	default:
		return ""
	}
}
