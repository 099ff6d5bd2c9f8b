package nodectl

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// Run runs one of the node's commands and makes a failure readable.
func Run(ctx context.Context, node remote.Node, n config.Node, what string, argv []string) error {
	res, err := node.Run(ctx, argv)
	if err == nil && res.Exit == remote.Killed {
		err = fmt.Errorf("%s was killed because its container exited: %w", argv[0], remote.ErrLost)
	}
	if err = CheckExit(argv, res, err); err != nil {
		return fmt.Errorf("%s %s: %w", what, Label(n), err)
	}
	return nil
}

// CheckExit returns err, or else an error with the command's output if its exit code is not 0.
func CheckExit(argv []string, res remote.Result, err error) error {
	if err == nil && res.Exit != 0 {
		return exitError{fmt.Errorf("%s exited with code %d: %s", argv[0], res.Exit, Output(res))}
	}
	return err
}

// exitError is a command that ran and reported a failure. It may have had its effect nevertheless.
type exitError struct{ error }

// RanAndFailed reports that a command exited with a code other than 0.
func RanAndFailed(err error) bool { return errors.As(err, new(exitError)) }

// Send gives a node a command. One whose connection was lost goes on where it
// was begun, which nobody can say: what came of it must be looked at.
func Send(ctx context.Context, try Tries, node remote.Node, n config.Node, a plan.Action) (lost bool, err error) {
	if a.Kind.Disruptive() || a.Kind == plan.Start {
		return false, fmt.Errorf("%s %s: %w: the command needs a permit", a.Kind, Label(n), ErrNotBegun)
	}
	err = try(ctx, func() (err error) { lost, err = runOrLose(ctx, node, n, a); return err })
	return lost, err
}

// runOrLose runs an action's command. A lost connection is not an error, so that no retry repeats
// a command that may have arrived.
func runOrLose(ctx context.Context, node remote.Node, n config.Node, a plan.Action) (lost bool, err error) {
	err = Run(ctx, node, n, string(a.Kind), a.Argv)
	if errors.Is(err, remote.ErrLost) {
		return true, nil
	}
	return false, err
}

// AwaitStart waits for what a start command was given for, at most StartLimit
// after `running` first denied it. A command that was lost may never have begun:
// it is given again when nothing came of it for DoubtLimit.
func AwaitStart(ctx context.Context, p gates.StartPermit, node remote.Node, n config.Node, argv []string, lost bool) error {
	for lost {
		err := Await(ctx, n, node, true, DoubtLimit)
		if !errors.Is(err, ErrNoEffect) {
			return err
		}
		if lost, err = SendStart(ctx, p, Persist, node, n, argv); err != nil {
			return err
		}
	}
	return Await(ctx, n, node, true, StartLimit)
}

// WithConsole adds the output of a process that may have exited before any poll saw it run.
func WithConsole(ctx context.Context, node remote.Node, n config.Node, err error) error {
	if !errors.Is(err, ErrNoEffect) {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, QueryLimit)
	defer cancel()
	if console, unreadable := noderead.Console(ctx, node, n); unreadable == nil {
		return fmt.Errorf("%w; %s", err, console)
	}
	return err
}

func lastLines(text string, n int) string {
	lines := strings.Split(text, "\n")
	return strings.Join(lines[max(0, len(lines)-n):], " | ")
}

// ErrNoEffect: `running` went on saying the opposite of what is awaited.
var ErrNoEffect = errors.New("the command had no lasting effect")

// Await waits until the process exists, or not, and gives up some time after
// `running` first said the opposite. While it says nothing nobody knows.
func Await(ctx context.Context, n config.Node, node remote.Node, want bool, limit time.Duration) error {
	why, since := "", time.Time{}
	look, seen := IsRunning, "the `running` command reports false"
	if !want {
		look, seen = MayRun, "its process still exists, or the `running` command says so"
	}
	for range sleep.Poll(ctx, PollInterval) {
		running, err := look(ctx, n, node)
		switch {
		case err != nil:
			why = err.Error()
		case running == want:
			return nil
		case since.IsZero():
			why, since = seen, time.Now()
		case time.Since(since) >= limit:
			return fmt.Errorf("%w: %s", ErrNoEffect, seen)
		}
	}
	// The deadline may have passed while this process was suspended, so one more check decides.
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		if running, err := look(context.WithoutCancel(ctx), n, node); err == nil && running == want {
			return nil
		}
	}
	return fmt.Errorf("%s: %w", why, ctx.Err())
}

// IsRunning asks the node's running command: exit 0 yes, 1 to 4 no, else unknown.
// A unit whose stop has begun is one that runs: who did not hear the stop command end
// has to know, and its process may need minutes.
func IsRunning(ctx context.Context, n config.Node, node remote.Node) (bool, error) {
	running, state, err := State(ctx, n, node)
	return running || state == "deactivating", err
}

// MayRun says whether a node runs or is about to: its manager starts one anew that died,
// some seconds later, and `running` denies it meanwhile. Only a stop ends that.
func MayRun(ctx context.Context, n config.Node, node remote.Node) (bool, error) {
	running, state, err := State(ctx, n, node)
	if m, managed := n.Manager(); managed && err == nil && !running && state == "" {
		question := []string{"is-active", m.Unit}
		if m.Kind == "docker" {
			question = []string{"inspect", "--type=container", "--format={{.State.Status}}", m.Unit}
		}
		state, _, _ = QueryManager(ctx, n, node, m, question...) // a manager that tells nothing leaves it at `running`
	}
	if err != nil || running || slices.Contains([]string{"deactivating", "activating", "reloading", "restarting"}, strings.TrimSpace(state)) {
		return err == nil, err
	}
	pid, err := lingeringPID(ctx, n, node)
	return pid != "", err
}

// State asks the running command, and where that is systemctl is-active and says no,
// which state it means.
func State(ctx context.Context, n config.Node, node remote.Node) (running bool, state string, err error) {
	limited, cancel := context.WithTimeout(ctx, QueryLimit)
	defer cancel()
	res, err := node.Run(limited, n.Commands.Running)
	if err != nil {
		return false, "", fmt.Errorf("`running` command of %s: %w", Label(n), err)
	}
	running, known := res.Running()
	if !known {
		return false, "", fmt.Errorf("the `running` command of %s exited with code %d, which means neither running nor stopped: %w", Label(n), res.Exit, remote.ErrNoAnswer)
	}
	if n.Access.IsPod() { // an evicted pod is about to run again
		return running, strings.TrimSpace(res.Output()), nil
	}
	at := slices.Index(n.Commands.Running, "is-active")
	if running || at < 0 || !slices.ContainsFunc(n.Commands.Running[:at], func(a string) bool { return config.ManagerKind(a) == "systemd" }) {
		return running, "", nil
	}
	argv := slices.DeleteFunc(slices.Clone(n.Commands.Running), func(a string) bool { return a == "--quiet" || a == "-q" })
	if res, err = node.Run(limited, argv); err != nil {
		return false, "", fmt.Errorf("unit state of %s: %w", Label(n), err)
	}
	return false, strings.TrimSpace(res.Output()), nil
}

// Label names a node in an error.
func Label(n config.Node) string {
	if n.Role == cluster.Controller {
		return fmt.Sprintf("controller %d on %s", n.ID, n.Host)
	}
	return fmt.Sprintf("broker %d on %s", n.ID, n.Host)
}

// Output is the end of what a command printed, its complaints first.
func Output(res remote.Result) string {
	for _, text := range []string{res.Stderr, res.Stdout} {
		if text = strings.TrimSpace(text); text != "" {
			return lastLines(text, 5)
		}
	}
	return "no output"
}
