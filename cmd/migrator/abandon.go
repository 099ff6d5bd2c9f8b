package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newAbandonCommand() *cobra.Command {
	var order client.Command
	cmd := &cobra.Command{
		Use:   "abandon [NAME]",
		Short: "end the running plan at a step that has changed nothing",
		Long: `abandon ends the running plan if its current step has provably changed nothing, such as
a failed start check or a feature upgrade that Kafka rejected. It restores the request
logger and runs the thaw hook. The remaining steps are then offered as a new plan.

A migration plan that has already changed a node cannot be abandoned: use retry or
revert. abandon requires the approver role.`,
		Example: "  migrator migration abandon payments --reason 'the hosts need Java 17 first'",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return give(cmd, args, (*client.Client).Abandon, order)
		},
	}
	cmd.Flags().StringVar(&order.Reason, "reason", "", "the reason, for the history")
	serverFlag(cmd)
	return cmd
}
