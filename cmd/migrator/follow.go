package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/server/client"
)

// quietFor keeps a headline whose evidence changes each round from scrolling.
const quietFor = 5 * time.Second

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

// progress tells which statuses are worth a line.
type progress struct {
	key      string
	headline string
	said     time.Time
}

func (p *progress) line(s status.Status, now time.Time) (string, bool) {
	key := fmt.Sprintf("%s %s %s %s", phaseName(s), s.RunStatus, stepOf(s), s.Severity)
	fresh := key != p.key || s.Story.Headline != p.headline && now.Sub(p.said) >= quietFor
	if !fresh {
		return "", false
	}
	p.key, p.headline, p.said = key, s.Story.Headline, now
	return oneLine(s, now), true
}

func oneLine(s status.Status, now time.Time) string {
	line := fmt.Sprintf("%s %s: %s, %s", now.UTC().Format("15:04:05"), s.Name, s.Position(), s.State())
	if step := stepOf(s); step != "" {
		line += ", " + step
	}
	if label, _ := s.Label(); label == status.LabelCritical {
		line += ", " + status.LabelCritical
	}
	line += ": " + s.Story.Headline
	if s.Critical() || s.Story.State == status.StoryWaiting || s.Story.State == status.StoryStopped {
		if s.Story.Why != "" {
			line += " " + humanize.Sentence(strings.TrimSuffix(s.Story.Why, ".")+".")
		}
		line += " " + status.Advice(s.Story.ToDo)
	}
	if s.ETASeconds != nil && s.RunStatus == status.Executing {
		line += " (about " + humanize.Span(status.Seconds(*s.ETASeconds)) + " left)"
	}
	return sanitize.Lines(line)
}

// stepOf is "step 3 of 7" while a plan runs.
func stepOf(s status.Status) string {
	if s.Plan == nil || !s.Plan.Running {
		return ""
	}
	done := 0
	for i, st := range s.Plan.Steps {
		if s.Step != nil && st.ID == s.Step.ID {
			return fmt.Sprintf("step %d of %d", i+1, len(s.Plan.Steps))
		}
		if st.State == "done" {
			done++
		}
	}
	return fmt.Sprintf("%d of %d steps done", done, len(s.Plan.Steps))
}
