package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newEvidenceCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:     "evidence [NAME] --out DIR",
		Short:   "export the evidence: what was done, when, who approved it, and what was observed",
		Example: "  migrator evidence payments --out evidence-payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			if found, err := os.ReadDir(dir); err == nil && len(found) > 0 {
				return usagef("--out %s is not empty: the evidence needs its own directory", dir)
			}
			if err := c.Evidence(cmd.Context(), name, dir); err != nil {
				return err
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "%s\n%s\n", filepath.Join(dir, "evidence.json"), filepath.Join(dir, "report.html"))
			return err
		}),
	}
	serverFlag(cmd)
	pathVar(cmd.Flags(), &dir, "out", "", "output directory; it must be empty or not exist")
	// Only an unknown flag's name makes this fail.
	_ = cmd.MarkFlagRequired("out")
	return cmd
}
