package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/summary"
)

// maxSummaries keeps the status of a fleet short.
const maxSummaries = 3

// printMostUrgent prints the summaries of the most urgent migrations, and counts the rest.
func printMostUrgent(w io.Writer, all []status.Status) error {
	rank := func(s status.Status) int {
		stopped := s.Story.State == status.StoryStopped
		return slices.Index([]bool{s.Critical(), stopped, len(s.Conditions()) > 0, s.Story.Problem != "", true}, true)
	}
	all = slices.SortedStableFunc(slices.Values(all), func(a, b status.Status) int { return rank(a) - rank(b) })
	err := printStories(w, all[:min(len(all), maxSummaries)], time.Now())
	if more := len(all) - maxSummaries; err == nil && more > 0 {
		return printText(w, fmt.Sprintf("\n%s attention. For the next one, run: %s\n", humanize.Count(more, "more cluster needs", "more clusters need"), cmdline.For(all[maxSummaries].Name, "migrator status")))
	}
	return err
}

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
	out.printf("\n")
	out.hang(plain, "  ", span{plain, t.Headline})
	writeSummaryLines(out, summary.Lines(s))
	var manual strings.Builder
	writeErrands(&manual, s)
	out.printf("%s", manual.String())
}

func writeSummaryLines(out *screen, lines []summary.Line) {
	for _, line := range lines {
		label := fmt.Sprintf("  %-9s ", line.Label+":")
		if line.Label != summary.CommandLabel {
			out.hang(faint, label, span{plain, line.Text})
			continue
		}
		out.styled(faint, "%s", label)
		out.printf("%s\n", line.Text) // a wrapped command could not be pasted
	}
}
