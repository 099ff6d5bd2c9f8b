package main

import (
	"io"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/engine/status/summary"
)

// printStories prints the summary of each migration.
func printStories(w io.Writer, all []status.Status, now time.Time) error {
	out := newScreen(w)
	for i, s := range all {
		if i > 0 {
			out.printf("\n")
		}
		writeStatusSummary(out, s, now)
	}
	return out.flush()
}

func writeStatusSummary(out *screen, s status.Status, now time.Time) {
	t := s.Story
	label, since := s.Label()
	out.styled(bold, "%s", s.Name)
	out.printf("  ")
	out.styled(stateStyle(label), "%s", label)
	if since != nil {
		out.printf(" for %s", status.Lasting(now.Sub(*since).Seconds()))
	}
	if label == status.LabelCritical || label == status.StateActionRequired && label != s.State() {
		out.printf(" (migration state: %s)", s.State())
	}
	out.printf("\n  %s\n", t.Headline)
	for _, line := range summary.Lines(s) {
		out.styled(faint, "  %-9s ", line.Label+":")
		out.printf("%s\n", line.Text)
	}
}
