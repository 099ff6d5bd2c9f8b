package main

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/engine/status"
	"migrator/internal/server/client"
	"migrator/internal/server/statusdoc"
)

func newStatusCommand() *cobra.Command {
	var asJSON, whole, coded, live bool
	cmd := &cobra.Command{
		Use:   "status [NAME]",
		Short: "show the state of a migration and your next action",
		Long: `status summarizes what a migration is doing, why, and what to do next. --all adds the
gates, nodes and measurements. Several migrations are listed in a table,
followed by the summaries of the three that need you most.

--watch follows one migration until it is finished. A terminal gets a view that updates in
place, and a pipe gets one line for each change.

With --exit-code it exits 3 when the severity is critical or the migration is blocked,
4 when it needs an approval or another action from you, and 0 otherwise.`,
		Example: "  migrator status\n  migrator status payments --all\n  migrator status payments --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if live {
				return forMigration(watchUntilFinished)(cmd, args)
			}
			all, err := statuses(cmd, args)
			if err != nil {
				return err
			}
			if len(all) > 0 {
				warnOfOtherConfig(cmd.ErrOrStderr(), defaultConfigPaths()[0], all[0].ConfigPath)
			}
			return errors.Join(showStatuses(cmd, all, asJSON, whole), endOfStories(all, coded))
		},
	}
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	cmd.Flags().BoolVar(&whole, "all", false, "also show gates, nodes and measurements")
	cmd.Flags().BoolVar(&coded, "exit-code", false, "exit 3 when critical or blocked, 4 when it needs your approval or action")
	cmd.Flags().BoolVar(&live, "watch", false, "follow the migration until it is finished, or until Ctrl-C")
	for _, other := range []string{"json", "all", "exit-code"} {
		cmd.MarkFlagsMutuallyExclusive("watch", other)
	}
	return cmd
}

// statuses are that of the named migration, or all.
func statuses(cmd *cobra.Command, args []string) (all []status.Status, err error) {
	if len(args) == 0 {
		c, err := newClient(cmd)
		if err != nil {
			return nil, err
		}
		return c.List(cmd.Context())
	}
	err = onMigration(cmd, args, func(c *client.Client, name string) error {
		one, err := c.Status(cmd.Context(), name)
		all = []status.Status{one}
		return err
	})
	return all, err
}

func showStatuses(cmd *cobra.Command, all []status.Status, asJSON, whole bool) error {
	out := cmd.OutOrStdout()
	switch {
	case asJSON && len(all) == 1:
		return printJSON(out, statusdoc.Of(all[0]))
	case asJSON:
		return printJSON(out, statusdoc.ListOf(all))
	case len(all) == 0:
		return printText(out, "this service has no migrations\n")
	case len(all) > 1:
		if err := errors.Join(printFleet(out, all), printText(out, "\n")); err != nil {
			return err
		}
	}
	switch {
	case whole:
		return printStatuses(out, all)
	case len(all) > 1:
		return printMostUrgent(out, needingOperator(all))
	default:
		return printStories(out, all, time.Now())
	}
}

// endOfStories is the exit code that --exit-code asks for: of the worst migration.
func endOfStories(all []status.Status, coded bool) error {
	code := 0
	for _, s := range all {
		switch label, _ := s.Label(); {
		case s.Critical(), s.Story.State == status.StoryStopped:
			code = exitRefused
		case s.Story.State == status.StoryYourTurn, label == status.StateActionRequired, label == status.StateNeedsApproval:
			if code == 0 {
				code = exitWaiting
			}
		}
	}
	if !coded || code == 0 {
		return nil
	}
	return &answered{code: code}
}
