package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/phases/record"
)

func newRemoveLimitCommand() *cobra.Command {
	var path string
	cmd := &cobra.Command{
		Use:   "remove-limit [NAME]",
		Short: "remove a connection limit that a stopped service has left on a broker",
		Long: `remove-limit lets a broker accept clients again if the service ended between setting its
connection limit and stopping it. It needs an active controller, but no service. A running
service removes the limit automatically.

It deletes only the dynamic max.connections configs that migrator has set. If the broker had its
own values before, the service restores them at its next start.`,
		Example: "  migrator node remove-limit payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadMigration(cmd, path, args)
			if err != nil {
				return err
			}
			observer, err := observe.New(m, observe.Deps{})
			if err != nil {
				return err
			}
			defer func() { _ = observer.Close() }() // a read of the limited broker may still hang
			executor, err := execute.New(m, nil, execute.Deps{})
			if err != nil {
				return err
			}
			defer executor.Close()
			fact := observer.Round(cmd.Context(), observe.Want{Log: true}).Log
			log, known := fact.Get()
			if !known {
				return fmt.Errorf("read the metadata log: %s; check the controllers with %s", fact.Cause(),
					cmdline.For(m.Name, "migrator quorum status").Code())
			}
			result := "No broker has migrator's connection limit."
			for _, id := range log.Limited() {
				if err := executor.RemoveLimit(cmd.Context(), id, record.Limit{}.Undo(log, id)); err != nil {
					return fmt.Errorf("remove the connection limit of broker %d: %w", id, err)
				}
				result = "Removed the connection limit of broker " + humanize.Numbers(log.Limited()) + "."
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), result)
			return err
		},
	}
	configFlag(cmd, &path)
	return cmd
}
