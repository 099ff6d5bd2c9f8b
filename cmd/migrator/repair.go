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
		Short: "approve a repair of the metadata in ZooKeeper or in the metadata log",
		Long: `With "procedure: documented", repair approves the repairs that the status offers. Such an
approval lasts until the migration ends or is reverted to ZooKeeper.

During dual write, it applies the topic and broker configs that a tool has changed only in
ZooKeeper through the brokers, so that a controller failover keeps them.

Before the metadata migration, it restores the topic_id of each znode that finding MIG212 or
the gate topic-ids-stored names, with the ID that the topic's replicas use.

A repair restarts nothing, and also works while a plan is running.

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
					return printText(cmd.OutOrStdout(), "The repair is approved. The status can take a minute to show its result.\n")
				})
			})
		},
	}
	serverFlag(cmd)
	jsonFlag(cmd, &f.json)
	cmd.Flags().StringVar(&f.order.Digest, "digest", "", "digest of the plan that you reviewed")
	return cmd
}
