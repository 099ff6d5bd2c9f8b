package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/engine/status"
	"migrator/internal/server/client"
)

func newWaitCommand() *cobra.Command {
	var states []string
	var timeout time.Duration
	var ignoreCritical bool
	cmd := &cobra.Command{
		Use:   "wait [NAME] [--for STATE,...] [--timeout D]",
		Short: "wait until a migration needs an operator, is blocked, is critical or is finished",
		Long: `wait returns as soon as the migration is in one of the named states, prints its status
and exits 0. The states are observing, needs-approval, approval-pending (a first approval
needs its second), action-required, running, waiting, paused, blocked and finished.

It exits 3 as soon as the severity is critical, whatever it was waiting for, and 1 when
the timeout expires.`,
		Example: "  migrator migration wait payments\n  migrator migration wait payments --for finished --timeout 2h",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			for _, s := range states {
				if !status.IsWaitState(s) {
					return usagef("--for %q: specify one or more of %v", s, status.WaitStates())
				}
			}
			last, err := c.Status(cmd.Context(), name)
			if err != nil {
				return err // fail immediately if the service was never reachable
			}
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, syscall.SIGINT)
			defer stop()
			if timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, timeout)
				defer cancel()
			}
			isDone := func(s status.Status) bool {
				last = s
				return s.InState(states) || s.Critical() && !ignoreCritical
			}
			if !isDone(last) {
				err = c.Watch(ctx, name, isDone, connectionNotice(cmd))
			}
			if printErr := printStories(cmd.OutOrStdout(), []status.Status{last}, time.Now()); printErr != nil {
				return printErr
			}
			switch {
			case errors.Is(err, context.DeadlineExceeded):
				return &answered{code: exitFailed, text: fmt.Sprintf("timed out after %s: the migration is not %s", timeout, strings.Join(states, " or "))}
			case errors.Is(err, context.Canceled):
				return &answered{code: exitFailed, text: "interrupted"}
			case err == nil && last.Critical() && !ignoreCritical:
				return &answered{code: exitRefused}
			}
			return err
		}),
	}
	serverFlag(cmd)
	cmd.Flags().StringSliceVar(&states, "for", status.DefaultWaitStates(), "states to wait for")
	cmd.Flags().BoolVar(&ignoreCritical, "ignore-critical", false, "keep waiting while the severity is critical")
	cmd.Flags().DurationVar(&timeout, "timeout", 0, "maximum time to wait; 0 waits indefinitely")
	return cmd
}
