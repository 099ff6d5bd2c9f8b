package main

import (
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
			build := buildinfo.Current()
			return printResult(cmd.OutOrStdout(), asJSON, build, "migrator "+build.String()+"\n")
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}
