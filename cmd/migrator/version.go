package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"migrator/internal/base/buildinfo"
)

func newVersionCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "print the version, the commit and the Go version",
		Example: "  migrator version\n  migrator version --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if asJSON {
				return printJSON(cmd.OutOrStdout(), buildinfo.Current())
			}
			_, err := fmt.Fprintf(cmd.OutOrStdout(), "migrator %s\n", buildinfo.Current())
			return err
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}
