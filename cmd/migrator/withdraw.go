package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newWithdrawCommand() *cobra.Command {
	var gate string
	cmd := &cobra.Command{
		Use:   "withdraw [NAME]",
		Short: "cancel a scheduled plan, a first approval or an override",
		Long: `withdraw cancels the first of these that exists: a scheduled plan, an irreversible plan
that has not changed the cluster yet, the first of two approvals, or a drill that is waiting
for a change window. A plan that a pending revert was holding stays paused until you resume
it. Withdrawing a first approval requires the approver role.

With --gate, it ends the overrides of that gate instead.`,
		Example: `  migrator migration withdraw payments
  migrator migration withdraw payments --gate isr-full`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("gate") && gate == "" {
				return usageWithExample(cmd, "--gate is empty")
			}
			return give(cmd, args, (*client.Client).Withdraw, client.Command{Accept: gate})
		},
	}
	serverFlag(cmd)
	cmd.Flags().StringVar(&gate, "gate", "", "end the overrides of this gate")
	return cmd
}
