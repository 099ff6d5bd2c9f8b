package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/server/client"
)

func newGateListCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "list [NAME]",
		Short:   "show the gates that are being evaluated, with their evidence",
		Example: "  migrator gate list payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			s, err := c.Status(cmd.Context(), name)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), map[string][]status.Gate{"gates": s.Gates})
			}
			rows := [][]string{{"GATE", "KIND", "VERDICT", "EVIDENCE"}}
			for _, g := range s.Gates {
				switch {
				case g.Accepted:
					g.Verdict = "overridden"
				case g.Later && g.Verdict != "pass":
					g.Verdict = "needed later"
				case g.Pending:
					g.Verdict = "waiting"
				}
				rows = append(rows, []string{g.Name, g.Kind, g.Verdict, sanitize.Line(g.Evidence)})
			}
			return printTable(cmd.OutOrStdout(), rows)
		}),
	}
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}
