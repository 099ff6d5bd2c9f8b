package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/engine/status"
	"migrator/web"
)

// planDoc is what `plan --json` and `advance --json` print.
type planDoc struct {
	Plan *status.Plan `json:"plan"`
}

func allFlag(cmd *cobra.Command) {
	cmd.Flags().Bool("all", false, "print every step of the plan with its gates, commands, undo text and diffs")
}

// errNoSummary keeps an operator from approving a plan without having seen its warnings.
var errNoSummary = errors.New("the service sent the plan without its summary and warnings: use the CLI of the service's release")

// printPlan prints the steps and the diffs, and ends with the summary and the digest.
func printPlan(w io.Writer, name string, p *status.Plan, all bool) error {
	if p.Summary == nil {
		return errNoSummary
	}
	details, warnings, summary := formatPlan(w, name, p, all)
	_, err := io.WriteString(w, details+warnings+summary)
	return err
}

// promptRows is the room that a prompt needs below a summary.
const promptRows = 1

// presentPlan prints a plan before its approval. At a terminal, warnings that would scroll away
// get their own screen.
func presentPlan(cmd *cobra.Command, name string, p *status.Plan) error {
	if p.Summary == nil {
		return errNoSummary
	}
	out := cmd.OutOrStdout()
	details, warnings, summary := formatPlan(out, name, p, isSet(cmd, "all"))
	_, height := terminalSize(out)
	fmt.Fprint(out, details)
	rest, room := slices.Collect(strings.Lines(warnings+summary)), height-promptRows
	last := min(strings.Count(summary, "\n"), room)
	for paged := isTerminal(cmd.InOrStdin()) && room > 0 && !p.Running; paged && len(rest) > room; {
		shown := min(len(rest)-last, room)
		fmt.Fprint(out, strings.Join(rest[:shown], ""))
		if err := promptLine(cmd, "Press Enter to read on:", func(string) bool { return true }); err != nil {
			return err
		}
		rest = rest[shown:]
	}
	_, err := io.WriteString(out, strings.Join(rest, ""))
	return err
}

// formatPlan returns the three parts of a plan's text, in the order in which they are printed.
func formatPlan(w io.Writer, name string, p *status.Plan, all bool) (details, warnings, summary string) {
	out := newScreen(w)
	out.styled(bold, "%s %s for %s: %s\n", map[bool]string{true: "Revert to", false: "Plan"}[p.Revert], p.Goal(), name, humanize.Count(len(p.Steps), "step", "steps"))
	if all {
		writeEveryStep(out, p)
	} else {
		writeOutline(out, p)
	}
	out.printf("\n")
	for _, c := range p.Choices {
		batches := humanize.Count(c.Batches, "batch", "batches")
		if c.Seconds > 0 {
			batches += ", about " + humanize.Span(status.Seconds(c.Seconds))
		}
		out.printf("with roll.batch: %-9s %s\n", c.Batch, batches)
	}
	details = out.take()
	rows := p.Summary.Rows
	if rows[0].ID == status.WarningsRow {
		for _, item := range rows[0].Items {
			out.hang(notice, "Warning: ", span{yellow, item.Text})
		}
		warnings, rows = out.take(), rows[1:]
	}
	out.paragraph(bold, p.Summary.Title)
	writeSummaryRows(out, rows)
	out.styled(faint, "digest: %s\n", p.Digest)
	return details, warnings, out.take()
}

func writeSummaryRows(out *screen, rows []status.SummaryRow) {
	for _, row := range rows {
		var spans []span
		for _, item := range row.Items {
			if item.Tone == "pass" {
				spans = append(spans, span{green, "✓"})
			}
			spans = append(spans, span{map[string]style{"warning": yellow}[item.Tone], item.Text})
		}
		out.hang(bold, fmt.Sprintf("%-14s ", row.Label), spans...)
	}
}

// reasonColumn is where the reason for a changed line begins.
const reasonColumn = 32

func writeOutline(out *screen, p *status.Plan) {
	done := 0
	for _, g := range p.StepGroups() {
		numbers := fmt.Sprint(done + 1)
		if done += len(g.Steps); len(g.Steps) > 1 {
			numbers += fmt.Sprint("-", done)
		}
		out.hang(faint, fmt.Sprintf("%5s. ", numbers), span{plain, humanize.Capitalize(g.Sentence)}, aside(g.Time))
	}
	out.paragraph(faint, "Add --all for every command, gate and undo step.")
	for _, c := range web.Changes(*p) {
		out.printf("\n")
		out.hang(plain, "", span{bold, c.Title + ":"}, span{plain, c.Path})
		if c.Note != "" {
			out.paragraph(map[bool]style{true: yellow, false: faint}[c.Outlier], c.Note)
		}
		for _, line := range c.Lines {
			color, label := map[string]style{"added": green, "removed": red}[line.Kind], "  "+line.Text
			if len(label) >= reasonColumn || line.Reason == "" {
				out.hang(color, label[:4], span{color, label[4:]})
				label = ""
			}
			if line.Reason != "" {
				out.hang(color, fmt.Sprintf("%-*s", reasonColumn, label), span{faint, line.Reason})
			}
		}
		for _, note := range c.Notes {
			out.hang(yellow, "  Note: ", span{yellow, note})
		}
	}
}
