package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/kafka/cluster"
	"migrator/internal/server/client"
)

func newRestartCommand() *cobra.Command {
	return withNodePlan("restart", "node ID, brokers, controllers or all", &cobra.Command{
		Use:   "restart [NAME] --node ID|brokers|controllers|all",
		Short: "restart nodes with their current properties files",
		Long: `restart uses the gates, batches and hooks of any rolling restart. The controllers restart first,
the active one last. A running plan is suspended meanwhile, and a soak keeps its time.`,
		Example: "  migrator node restart payments --node 2\n  migrator node restart payments --node brokers",
	})
}

func newNodeRestoreCommand() *cobra.Command {
	return withNodePlan("restore", "", &cobra.Command{
		Use:   "restore [NAME]",
		Short: "undo the current step on the nodes that it has changed",
		Long: `restore restarts the nodes of a failing step with their previous properties file and Kafka version.
If some nodes of the batch are down, only those are restored. The plan is then blocked until a retry.`,
		Example: "  migrator node restore payments",
	})
}

func newAcceptCommand() *cobra.Command {
	return withNodePlan("accept", "node ID (default: every edited file)", &cobra.Command{
		Use:   "accept [NAME] [--node ID]",
		Short: "accept edited properties files",
		Long: `accept records edits that do not endanger the migration. Later plans and a revert keep them.
It restarts no node.`,
		Example: "  migrator node accept payments",
	})
}

func withNodePlan(kind, nodeUsage string, cmd *cobra.Command) *cobra.Command {
	var nodes string
	f := advanceFlags{order: client.Command{Kind: kind}}
	cmd.Long += `

At a terminal, the command prints its plan and prompts for confirmation. In a script without
--digest, it prints the plan and exits 4.`
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if nodes == "" && (kind == "restart" || cmd.Flags().Changed("node")) {
			return usagef("--node needs a value: %s", nodeUsage)
		}
		f.order.Node, f.order.Nodes = cluster.ParseNodes(nodes)
		return onMigration(cmd, args, func(c *client.Client, name string) error { return reviewAndRun(cmd, c, name, f, c.Node) })
	}
	serverFlag(cmd)
	jsonFlag(cmd, &f.json)
	allFlag(cmd)
	if nodeUsage != "" {
		cmd.Flags().StringVar(&nodes, "node", "", nodeUsage)
	}
	cmd.Flags().StringVar(&f.order.Digest, "digest", "", "digest of the plan that you reviewed")
	return cmd
}
