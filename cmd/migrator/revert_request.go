package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sleep"
	"migrator/internal/server/client"
)

const safePointInterval = 2 * time.Second

// approveRevert returns the command that the service has accepted. Without --digest, it shows the
// plan first, and again if the plan has changed during the review.
func approveRevert(cmd *cobra.Command, c *client.Client, name string, f advanceFlags) (client.Command, error) {
	send := c.Revert
	if f.wait || f.interactive(cmd) {
		send = revertAtSafePoint(cmd, c)
	}
	if f.order.Digest != "" {
		return f.order, sendConfirmed(cmd, send, name, f, "A revert restarts nodes and may delete znodes.")
	}
	if f.order.Confirm == "" && f.interactive(cmd) {
		f.order.Confirm = name // without a digest, this only pauses the running plan
	}
	for {
		err := send(cmd.Context(), name, f.order)
		refusal, refused := errors.AsType[*client.Refusal](err)
		if !refused || refusal.Plan == nil {
			return f.order, err
		}
		if f.order.Digest != "" {
			fmt.Fprintln(cmd.ErrOrStderr(), "The revert has not started, because its plan has changed. Review it again.")
		}
		if f.order, err = chooseBack(cmd, name, f, refusal); err != nil {
			return f.order, err
		}
	}
}

// revertAtSafePoint returns a function that repeats a revert while the migration is pausing for it.
func revertAtSafePoint(cmd *cobra.Command, c *client.Client) func(context.Context, string, client.Command) error {
	return func(ctx context.Context, name string, order client.Command) error {
		var shown progress
		for first := true; ; first = false {
			err := c.Revert(ctx, name, order)
			if r, refused := errors.AsType[*client.Refusal](err); !refused || !r.Paused || r.Code != "in-the-middle" {
				return err
			}
			if order.Basis = ""; first { // the pause is its own decision, and the loop looks for those of others
				fmt.Fprintln(cmd.ErrOrStderr(), "Waiting for the next safe point. "+pausedForRevert(name))
			}
			if err := sleep.For(ctx, safePointInterval); err != nil {
				return err
			}
			now, err := c.Status(ctx, name)
			if err != nil {
				return err
			}
			if string(now.RequestedRevert()) != order.To { // another attempt would undo that decision
				return &answered{code: exitRefused, text: "not started: another command has ended this request. " + oneLine(now, time.Now())}
			}
			if line, changed := shown.line(now, time.Now()); changed {
				fmt.Fprintln(cmd.ErrOrStderr(), line)
			}
		}
	}
}

func pausedForRevert(name string) string {
	return fmt.Sprintf("The migration stays paused until you approve a revert or run %s.", cmdline.For(name, "migrator resume").Code())
}
