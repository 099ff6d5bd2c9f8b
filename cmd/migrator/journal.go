package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/datadir/journal"
	"migrator/internal/datadir/schema"
	"migrator/internal/history/timeline"
	"migrator/internal/phases/record"
	"migrator/internal/server/client"
)

func newJournalCommand() *cobra.Command {
	var asJSON, raw, all bool
	var after uint64
	cmd := &cobra.Command{
		Use:   "history [NAME]",
		Short: "print the journal of a migration: its approvals, steps and incidents",
		Long: `history prints one line for each event, and one for each rolling restart.
--raw and --after print one row for each journal entry instead.`,
		Example: "  migrator migration history payments\n  migrator migration history payments --after 120 --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			entries, err := c.Journal(cmd.Context(), name, after)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"name": name, "entries": entries})
			}
			if raw || cmd.Flags().Changed("after") {
				return printJournal(cmd.OutOrStdout(), entries)
			}
			return printHistory(cmd.OutOrStdout(), entries, all)
		}),
	}
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	cmd.Flags().BoolVar(&all, "all", false, "print each step of a rolling restart")
	cmd.Flags().BoolVar(&raw, "raw", false, "print one row for each journal entry")
	cmd.Flags().Uint64Var(&after, "after", 0, "print only entries after this sequence number")
	return cmd
}

func printHistory(w io.Writer, entries []journal.Entry, everyRestart bool) error {
	events, err := schema.Events(entries)
	if err != nil {
		return err
	}
	out := newScreen(w)
	for _, row := range timeline.Rows(timeline.List(events)) {
		if !everyRestart || len(row.Parts) == 0 {
			row.Parts = []timeline.Event{row.Event}
		}
		for _, e := range row.Parts {
			out.hang(faint, fmt.Sprintf("%6d  %s  ", e.Seq, utc(e.At)), span{plain, eventText(e)})
		}
	}
	return out.flush()
}

func eventText(e timeline.Event) string {
	text := humanize.Capitalize(e.Text)
	if e.Who != "" {
		text = e.Who + " " + e.Text
	}
	if e.End == timeline.Running {
		text = "In progress: " + e.Text
	}
	for _, more := range []string{e.Detail, e.Why} {
		if more != "" {
			text += " (" + more + ")"
		}
	}
	return text
}

func printJournal(w io.Writer, entries []journal.Entry) error {
	var b strings.Builder
	for _, e := range entries {
		event, _ := schema.Decode(e) // the row of an unreadable entry has no text
		text := entryText(event.Body)
		if from := event.Body.From; from != "" {
			text = strings.TrimSpace(text + " (from " + from + ")")
		}
		fmt.Fprintf(&b, "%6d  %s  %-10s %-12s %s\n", e.Seq, utc(e.Time), e.Kind, e.Actor, text)
	}
	return printText(w, b.String())
}

// entryText is the entry's body in one line.
func entryText(b record.Body) string {
	switch {
	case b.Bound != nil:
		return "cluster ID " + b.Bound.ClusterID
	case b.Moved != nil:
		return fmt.Sprintf("to %s: %s", b.Moved.To, b.Moved.Why)
	case b.Approved != nil:
		if p := b.Approved.Plan; p.Revert {
			return fmt.Sprintf("revert to %s, digest %s", p.Goal(), p.Digest)
		}
		return fmt.Sprintf("plan %s, digest %s", b.Approved.Plan.Goal(), b.Approved.Plan.Digest)
	case b.Scheduled != nil:
		return fmt.Sprintf("plan %s, digest %s, to start later", b.Scheduled.Plan, b.Scheduled.Digest)
	case b.Unscheduled != nil:
		return fmt.Sprintf("plan %s, digest %s: %s", b.Unscheduled.Plan, b.Unscheduled.Digest, cmp.Or(b.Unscheduled.Why, "withdrawn"))
	case b.Watched != nil:
		return fmt.Sprintf("the approved plan is compared with controller %d at epoch %d", b.Watched.Leader, b.Watched.LeaderEpoch)
	case b.Agreed != nil:
		return fmt.Sprintf("first of two approvals, plan %s, digest %s", b.Agreed.Plan, b.Agreed.Digest)
	case b.Lapsed != nil && b.Lapsed.Withdrawn():
		return fmt.Sprintf("the first approval of digest %s was withdrawn", b.Lapsed.Digest)
	case b.Lapsed != nil:
		return fmt.Sprintf("the first approval of digest %s is no longer valid: %s", b.Lapsed.Digest, cmp.Or(b.Lapsed.Why, "the plan now has digest "+b.Lapsed.Now))
	case b.Opened != nil:
		if b.Opened.Why != "" {
			return fmt.Sprintf("step %s: %s", b.Opened.Step, b.Opened.Why)
		}
		return "step " + b.Opened.Step
	case b.Intent != nil:
		return fmt.Sprintf("step %s, %s, attempt %d", b.Intent.Step, b.Intent.Action, b.Intent.Try)
	case b.Outcome != nil:
		return fmt.Sprintf("step %s, %s: %s %s", b.Outcome.Step, b.Outcome.Action, okWord(b.Outcome.OK), b.Outcome.Detail)
	case b.StepDone != nil:
		return fmt.Sprintf("step %s, %d gates pass", b.StepDone.Step, len(b.StepDone.Verdicts))
	case b.Plan != nil:
		return strings.TrimSpace(fmt.Sprintf("plan %s %s", cmp.Or(b.Plan.Of, string(b.Plan.Phase)), b.Plan.Why))
	case b.Blocked != nil:
		return b.Blocked.What
	case b.Condition != nil:
		return b.Condition.ID + ": " + b.Condition.Headline
	case b.OverrideEnded != nil:
		return timeline.DescribeOverrideEnd(*b.OverrideEnded)
	case b.Accepted != nil:
		return fmt.Sprintf("gate %s for %s: %s", b.Accepted.Gate, strings.Join(b.Accepted.Subjects, ", "), b.Accepted.Reason)
	case b.Soak != nil && b.Soak.Interruption != "":
		return "interrupted by " + sanitize.Line(b.Soak.Interruption)
	case b.Soak != nil:
		return fmt.Sprintf("%s of %s", b.Soak.Elapsed, b.Soak.Required)
	case b.SoakClock != nil:
		return strings.TrimSpace(fmt.Sprintf("%s elapsed %s", b.SoakClock.Elapsed, b.SoakClock.PausedBecause))
	case b.Drill != nil:
		return drillText(*b.Drill)
	case b.Canary != nil:
		return fmt.Sprintf("%d sent, %d acknowledged, %d lost", b.Canary.Sent, b.Canary.Acked, b.Canary.Lost)
	default:
		return ""
	}
}

func okWord(ok bool) string {
	if ok {
		return "done"
	}
	return "FAILED"
}
