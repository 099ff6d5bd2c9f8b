package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
	"migrator/internal/server/client"
)

// follow shows progress on stderr until the migration needs an operator, becomes critical or is finished.
func follow(cmd *cobra.Command, c *client.Client, name string) (status.Status, error) {
	knownOutage := true // a plan that was approved during an outage may be its remedy
	rests := func(s status.Status) bool {
		knownOutage = knownOutage && s.Critical()
		newOutage := s.Critical() && !knownOutage
		return s.NeedsOperator() || newOutage || isFinished(s)
	}
	last, err := watch(cmd, c, name, cmd.ErrOrStderr(), rests)
	if errors.Is(err, context.Canceled) {
		return last, &answered{code: exitFailed, text: "stopped watching, but the plan continues in the service.\n" +
			"  Pause it:     " + cmdline.For(name, "migrator pause").String() + "\n" +
			"  Watch again:  " + cmdline.For(name, "migrator status --watch").String()}
	}
	return last, err
}

func isFinished(s status.Status) bool { return s.RunStatus == status.Finished }

// watch shows a migration until it is done, or until Ctrl-C. A terminal gets
// a live view, and anything else gets one line for each change.
func watch(cmd *cobra.Command, c *client.Client, name string, out io.Writer, done func(status.Status) bool,
) (last status.Status, err error) {
	ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	var p progress
	var broken error
	show, reachable := func(s status.Status) {
		if line, ok := p.line(s, time.Now()); ok {
			_, broken = fmt.Fprintln(out, line)
		}
	}, connectionNotice(cmd)
	if canRedraw(out) {
		c.Waiting = func() func() { return func() {} } // a progress line would overwrite the view
		view := startLiveView(ctx, out, c, "Ctrl-C stops watching. A running plan continues.")
		defer view.Close()
		show, reachable = view.Show, view.setReachable
	}
	err = c.Watch(ctx, name, func(s status.Status) bool {
		last = s
		show(s)
		return broken != nil || done(s)
	}, reachable)
	return last, errors.Join(err, broken)
}

const serviceLost = "The service does not respond, so the state of the plan is unknown. Reconnecting."

// connectionNotice keeps a lost service from looking like a step that takes long.
func connectionNotice(cmd *cobra.Command) func(reachable bool) {
	return func(reachable bool) {
		text := serviceLost
		if reachable {
			text = "The service responds again."
		}
		fmt.Fprintln(cmd.ErrOrStderr(), time.Now().UTC().Format("15:04:05"), text)
	}
}
