package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newEvidenceCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:     "evidence [NAME] [--out DIR]",
		Short:   "export the evidence: what was done, when, who approved it, and what was observed",
		Example: "  migrator migration evidence payments\n  migrator migration evidence payments --out /srv/change-4711",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			dir := cmp.Or(dir, "evidence-"+name+"-"+time.Now().UTC().Format("20060102-150405"))
			if found, err := os.ReadDir(dir); err == nil && len(found) > 0 {
				return usagef("--out %s is not empty: the evidence needs its own directory", dir)
			}
			done := startActivity(cmd.ErrOrStderr(), "Exporting the evidence").stop
			err := c.Evidence(cmd.Context(), name, dir)
			done()
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n%s\n", filepath.Join(dir, "evidence.json"), filepath.Join(dir, "report.html"))
			return err
		}),
	}
	serverFlag(cmd)
	pathVar(cmd.Flags(), &dir, "out", "", "output directory; it must be empty or not exist (default: evidence-NAME-TIME)")
	return cmd
}
