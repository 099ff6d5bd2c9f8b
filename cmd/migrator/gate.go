package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/phases/schedule"
	"migrator/internal/server/client"
)

func newGateListCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "list [NAME]",
		Short:   "show the gates that are being evaluated, with their evidence, and all overrides",
		Example: "  migrator gate list payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			s, err := c.Status(cmd.Context(), name)
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), gateListDoc{s.Gates, s.Overrides})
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
			return errors.Join(printTable(cmd.OutOrStdout(), rows), printOverrides(cmd.OutOrStdout(), s))
		}),
	}
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}

type gateListDoc struct {
	Gates     []status.Gate     `json:"gates"`
	Overrides []status.Override `json:"overrides,omitempty"`
}

func printOverrides(w io.Writer, s status.Status) error {
	if len(s.Overrides) == 0 {
		return nil
	}
	rows := [][]string{{"OVERRIDE", "SCOPE", "BY", "SINCE", "REASON"}}
	for _, o := range s.Overrides {
		rows = append(rows, []string{o.Gate, o.Scope(), sanitize.Line(o.By), schedule.Clock(o.At), sanitize.Line(o.Reason)})
	}
	return errors.Join(printText(w, "\n"), printTable(w, rows), printText(w, "To end an override, run "+cmdline.For(s.Name, "migrator migration withdraw --gate GATE").Code()+".\n"))
}
