package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/recovery/recoveryrun"
)

func newQuorumJournalCommand() *cobra.Command {
	var f quorumFlags
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "journal [NAME]",
		Short:   "show past quorum plans, their backups, and dropped changes",
		Example: "  migrator quorum journal payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			t, err := f.target(cmd, args)
			if err != nil {
				return err
			}
			j, err := t.journal()
			if err != nil {
				return err
			}
			defer func() { _ = j.Close() }()
			if asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"runs": j.Runs})
			}
			var b strings.Builder
			fmt.Fprintf(&b, "Plans in %s: %d\n", t.dir, len(j.Runs))
			for _, run := range j.Runs {
				writeRun(&b, run)
			}
			return printText(cmd.OutOrStdout(), b.String())
		},
	}
	f.addNameFlags(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}

func writeRun(b *strings.Builder, run *recoveryrun.Run) {
	fmt.Fprintf(b, "\n%s %s, plan %s, approved by %s\n", run.At.UTC().Format(time.RFC3339), run.Plan.Title(), run.Plan.Digest, run.By)
	for _, sentence := range run.Plan.Sentences {
		fmt.Fprintf(b, "confirmed: %s\n", sentence)
	}
	if o := run.Emergency; o != nil {
		fmt.Fprintf(b, "EMERGENCY OVERRIDE by %s at %s, from step %d\n", o.By, o.At.UTC().Format(time.RFC3339), o.Step+1)
	}
	for i, detail := range run.Details {
		if fmt.Fprintln(b, run.Line(i)); detail != "" {
			fmt.Fprintln(b, recoveryrun.Indented(detail))
		}
	}
	switch {
	case run.GivenUp:
		fmt.Fprintln(b, "abandoned at", run.Line(len(run.Details)), run.Failure)
	case run.Open():
		fmt.Fprintln(b, "UNFINISHED at", run.Line(len(run.Details)), run.Failure)
	}
}
