package main

import (
	"cmp"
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
		Long: `wait returns when the migration needs an operator or is finished, and prints its status. It
exits 0 if the last plan has completed, and otherwise 4, also if a revert has replaced that plan.

With --for, it waits through approvals and pauses for one of the named states, and exits 0
there. The states are observing, needs-approval, approval-pending (a first approval needs its
second), action-required, running, waiting, paused, blocked and finished.

It exits 3 as soon as the severity is critical, or the migration is blocked and --for does not
name that state. It exits 1 when the timeout expires.`,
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
			reverts := last.Reverts
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, syscall.SIGINT)
			defer stop()
			if timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, timeout)
				defer cancel()
			}
			isDone := func(s status.Status) bool {
				last = s
				endsByDefault := len(states) == 0 && (s.NeedsOperator() || isFinished(s))
				halted := s.RunStatus == status.Blocked || s.Critical() && !ignoreCritical
				return s.InState(states) || endsByDefault || halted
			}
			if !isDone(last) {
				err = c.Watch(ctx, name, isDone, connectionNotice(cmd))
			}
			if printErr := printStories(cmd.OutOrStdout(), []status.Status{last}, time.Now()); printErr != nil {
				return printErr
			}
			switch awaited := cmp.Or(strings.Join(states, " or "), "at rest"); {
			case errors.Is(err, context.DeadlineExceeded):
				return &answered{code: exitFailed, text: fmt.Sprintf("timed out after %s: the migration is not %s", timeout, awaited)}
			case errors.Is(err, context.Canceled):
				return &answered{code: exitFailed, text: "interrupted"}
			case err != nil:
				return err
			}
			if ignoreCritical {
				last.Severity = status.SeverityNone
			}
			if last.InState(states) && !last.Critical() {
				return nil
			}
			replaced := last.Reverts > reverts // by a revert, whose end is not the one that was awaited
			return endOfWait(last, last.LastPlanCompleted() && !replaced || isFinished(last))
		}),
	}
	serverFlag(cmd)
	cmd.Flags().StringSliceVar(&states, "for", nil, "states to wait for")
	cmd.Flags().BoolVar(&ignoreCritical, "ignore-critical", false, "keep waiting while the severity is critical")
	cmd.Flags().DurationVar(&timeout, "timeout", 0, "maximum time to wait; 0 waits indefinitely")
	return cmd
}

const waitUsage = "follow the plan; exit 0 if it has completed, 3 if the migration is blocked or critical, and 4 if it needs an operator"

// endOfWait is the result of a wait that has ended at this status.
func endOfWait(s status.Status, completed bool) error {
	switch {
	case s.RunStatus == status.Blocked:
		return endOf(s)
	case s.Critical():
		return &answered{code: exitRefused, text: "the severity is critical. " + s.Armed}
	case !completed:
		return &answered{code: exitWaiting, text: "the plan has not completed, and the migration needs an operator. " + s.Armed}
	default:
		return nil
	}
}
