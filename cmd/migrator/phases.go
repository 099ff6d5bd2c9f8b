package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
)

type phaseRow struct {
	Phase    cluster.Phase `json:"phase"`
	Where    string        `json:"where"`
	Enter    []string      `json:"enter"`
	Work     string        `json:"work"`
	Done     []string      `json:"done"`
	WayBack  string        `json:"way_back"`
	Approval string        `json:"approval"`
	Rest     string        `json:"rest"`
}

// phaseRows are the phases, each with the plan of its name.
func phaseRows() []phaseRow {
	var rows []phaseRow
	for _, at := range catalog.Phases() {
		p, _ := catalog.To(at.Phase)
		approval := "as configured"
		if p.Confirm {
			approval = "always, confirmed with the migration's name"
		}
		rows = append(rows, phaseRow{Phase: at.Phase, Where: at.Where, Enter: p.Enter, Work: p.Work, Done: at.Done, WayBack: at.WayBack, Approval: approval, Rest: at.Rest})
	}
	return rows
}

func newPhasesCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "phases",
		Short:   "print the phases with their steps, gates and revert paths",
		Example: "  migrator migration phases\n  migrator migration phases --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			rows := phaseRows()
			if asJSON {
				return printJSON(cmd.OutOrStdout(), map[string]any{"phases": rows})
			}
			return printPhases(cmd.OutOrStdout(), rows)
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

func printPhases(w io.Writer, rows []phaseRow) error {
	var b strings.Builder
	for i, r := range rows {
		if i > 0 {
			b.WriteString("\n")
		}
		fmt.Fprintf(&b, "%s\n", r.Phase)
		for _, line := range [][2]string{{"where", r.Where}, {"plan", r.Work}, {"entry gates", strings.Join(r.Enter, ", ")},
			{"exit gates", strings.Join(r.Done, ", ")}, {"revert", r.WayBack}, {"approval", r.Approval}, {"safe to stay", r.Rest}} {
			fmt.Fprintf(&b, "  %-14s %s\n", line[0]+":", line[1])
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
