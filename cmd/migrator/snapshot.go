package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

func newSnapshotCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: "back up the data directory of the running service",
		Long: `snapshot has the service write a consistent archive of its journal, files and znode backups
to snapshot.tar.gz in its data directory, and prints that path. It replaces the previous
snapshot. The archive contains secrets, so it is not available over the API: copy it from
the service's host. To restore it, extract it into an empty directory.`,
		Example: "  cp \"$(migrator service snapshot)\" /backup/migrator.tar.gz",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := newClient(cmd)
			if err != nil {
				return err
			}
			taken, err := c.Snapshot(cmd.Context())
			if err != nil {
				return err
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), taken)
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), taken.File)
			return err
		},
	}
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	return cmd
}
