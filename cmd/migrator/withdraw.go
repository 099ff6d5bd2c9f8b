package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newWithdrawCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "withdraw [NAME]",
		Short: "cancel a scheduled plan, or a first approval that is waiting for a second one",
		Long: `withdraw cancels a scheduled plan, or a drill that is waiting for a change window.

With approvals: 2, it cancels the first approval of a revert or of an irreversible plan,
which requires the approver role. A migration that a pending revert was holding then continues.`,
		Example: "  migrator migration withdraw payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return give(cmd, args, (*client.Client).Withdraw, client.Command{})
		},
	}
	serverFlag(cmd)
	return cmd
}
