package main

import (
	"context"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newRepairCommand() *cobra.Command {
	var f advanceFlags
	cmd := &cobra.Command{
		Use:   "repair [NAME]",
		Short: "write lost topic IDs back to ZooKeeper",
		Long: `repair restores the topic_id of each znode that finding MIG212 or the gate topic-ids-stored
names. It writes the ID that the topic's replicas use, and restarts nothing. It also works while
a plan is running.

At a terminal, the command prints its plan and prompts for confirmation. In a script without
--digest, it prints the plan and exits 4.`,
		Example: "  migrator migration repair payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return onMigration(cmd, args, func(c *client.Client, name string) error {
				return reviewAndRun(cmd, c, name, f, func(ctx context.Context, name string, order client.Command) error {
					if err := c.Repair(ctx, name, order); err != nil || f.json {
						return err
					}
					return printText(cmd.OutOrStdout(), "The topic IDs are repaired. The status can take a minute to show it.\n")
				})
			})
		},
	}
	serverFlag(cmd)
	jsonFlag(cmd, &f.json)
	cmd.Flags().StringVar(&f.order.Digest, "digest", "", "digest of the plan that you reviewed")
	return cmd
}
