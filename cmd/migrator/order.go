package main

import (
	"context"

	"github.com/spf13/cobra"

	"migrator/internal/engine/status"
	"migrator/internal/server/client"
)

// sending is a method of the client that gives an order.
type sending func(*client.Client, context.Context, string, client.Command) error

// give sends one order and says what the migration does now.
func give(cmd *cobra.Command, args []string, send sending, order client.Command) error {
	s, err := after(cmd, args, send, order)
	if err != nil {
		return err
	}
	return sayResult(cmd, s, false)
}

// after is the status once the command was carried out.
func after(cmd *cobra.Command, args []string, send sending, order client.Command) (now status.Status, err error) {
	order.Actor = whoAmI()
	err = onMigration(cmd, args, func(c *client.Client, name string) error {
		if err := send(c, cmd.Context(), name, order); err != nil {
			return err
		}
		now, err = c.Status(cmd.Context(), name)
		return err
	})
	return now, err
}
