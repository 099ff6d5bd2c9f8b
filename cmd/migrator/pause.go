package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newPauseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "pause [NAME]",
		Short:   "stop no further node; a restart that has begun is completed",
		Example: "  migrator pause payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return give(cmd, args, (*client.Client).Pause, client.Command{})
		},
	}
	serverFlag(cmd)
	return cmd
}
