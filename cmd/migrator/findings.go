package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/preflight"
)

func newFindingsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "findings [CODE...]",
		Short: "explain codes such as MIG283: the meaning, the risk and the fix",
		Long: `findings lists every code that preflight and status can report. The title of a gate is
true when the gate passes; the title of a finding is true when it is reported.

A safety check cannot be overridden. An availability check can be overridden with
"migrator gate override". A warning can be waived in migrations.yaml, with a reason.`,
		Example: "  migrator findings MIG283\n  migrator findings\n  migrator findings --json",
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			rows, err := explained(preflight.Registry(), args)
			switch {
			case err != nil:
				return err
			case asJSON:
				return printJSON(cmd.OutOrStdout(), map[string]any{"findings": rows})
			case len(args) > 0:
				return explainCodes(cmd.OutOrStdout(), rows)
			}
			return printRegistry(cmd.OutOrStdout(), rows)
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

func printRegistry(w io.Writer, rows []preflight.Registered) error {
	var b strings.Builder
	for _, r := range rows {
		fmt.Fprintf(&b, "%s %-18s %s\n", r.Code, r.Weight(), r.Title)
		if r.Gate != nil {
			fmt.Fprintf(&b, "       gate %s\n", *r.Gate)
		}
		if r.Why != "" {
			fmt.Fprintf(&b, "       %s (%s)\n", r.Why, r.Reference)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}
