package main

import (
	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newRetireCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "retire [NAME]",
		Short: "decommission ZooKeeper after the migration",
		Long: `retire changes nothing by itself. The service lists ZooKeeper's other clients, and offers the
plan retire when there have been none for zookeeper.retire.quiet (one hour by default).
Approve it with "migrator advance", or end the wait with "migrator migration skip --plan retire".`,
		Example: "  migrator migration retire payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return give(cmd, args, (*client.Client).Retire, client.Command{})
		},
	}
	serverFlag(cmd)
	return cmd
}
