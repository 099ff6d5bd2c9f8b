package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newWatchCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "watch [NAME]",
		Short:   "follow a migration until it is finished; the same as status --watch",
		Example: "  migrator migration watch payments",
		Args:    cobra.MaximumNArgs(1),
		RunE:    forMigration(watchUntilFinished),
	}
	serverFlag(cmd)
	return cmd
}

func watchUntilFinished(cmd *cobra.Command, c *client.Client, name string) error {
	if _, err := c.Status(cmd.Context(), name); err != nil {
		return err // at once: only a service that was there is waited for
	}
	_, err := watch(cmd, c, name, cmd.OutOrStdout(), isFinished)
	if errors.Is(err, context.Canceled) {
		return nil // Ctrl-C ends watching; that is no failure
	}
	return err
}
