package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newResumeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "resume [NAME]",
		Short:   "resume a paused migration",
		Example: "  migrator resume payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return give(cmd, args, (*client.Client).Resume, client.Command{})
		},
	}
	serverFlag(cmd)
	return cmd
}
