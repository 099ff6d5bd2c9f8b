package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newRetryCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "retry [NAME]",
		Short:   "retry a blocked step after you have fixed its cause",
		Example: "  migrator retry payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, err := after(cmd, args, (*client.Client).Retry, client.Command{})
			if err != nil {
				return err
			}
			if err := endOf(s); err != nil { // its cause is still there
				return err
			}
			return sayResult(cmd, s, false)
		},
	}
	serverFlag(cmd)
	return cmd
}
