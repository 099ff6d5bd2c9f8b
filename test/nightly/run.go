package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"migrator/internal/base/lists"
)

// runner runs suites in one checkout, and records their results.
type runner struct {
	root string
	out  io.Writer
	now  func() time.Time
}

// run runs one suite, or its tests in s.only, and returns its line of the summary.
func (r runner) run(ctx context.Context, s state) (summary string, passed bool) {
	commit, _ := git(r.root, "rev-parse", "HEAD")
	clean := r.isAt(commit)
	begun := r.now()
	o := r.execute(ctx, s.suite, s.only)
	ended := r.now()
	took := ended.Sub(begun).Round(time.Second)
	m := measurement{Commit: commit, Seconds: int(took.Seconds()), CPUSeconds: int(o.cpu.Seconds()), Definition: s.fingerprint()}
	if len(s.only) > 0 {
		m = s.FailedRun // the other tests have proven only that commit
		if o.err != nil && len(o.failed) == 0 {
			o.failed = s.only
		}
		if r.isAt(m.Commit) {
			o.flaky = lists.Without(s.only, o.failed)
		} else {
			m.Fix = commit
		}
	}
	m.Flaky = slices.Concat(m.Flaky, o.flaky)
	summary = o.summary(took)
	switch {
	case ctx.Err() != nil:
		return fmt.Sprintf("interrupted after %s", took), false
	case !clean || !r.isAt(commit):
		return summary + "; not recorded, because `git status` showed changes, or HEAD moved", o.err == nil
	}
	at := ended.UTC().Truncate(time.Second)
	unsaved := updateResult(r.root, s.Name, func(last *result) {
		if o.err != nil {
			last.Failed, last.FailedRun, last.FailedTests = at, m, o.failed
			return
		}
		*last = result{measurement: m, Passed: at}
	})
	if unsaved != nil {
		return fmt.Sprintf("%s; not recorded: %v", summary, unsaved), false
	}
	return summary, o.err == nil
}

// isAt reports whether the working tree is that commit.
func (r runner) isAt(commit string) bool {
	changed, err := changedSince(r.root, commit)
	return err == nil && len(changed) == 0
}

type outcome struct {
	err error
	cpu time.Duration // without containers
	// failed is empty if the failure cannot be attributed to single tests.
	failed, flaky []string
	raced         bool
}

func (o outcome) summary(took time.Duration) string {
	line := fmt.Sprintf("passed in %s (%d CPU seconds)", took, int(o.cpu.Seconds()))
	if o.err != nil {
		line = fmt.Sprintf("FAILED in %s: %v", took, o.err)
	}
	if len(o.flaky) > 0 {
		line += "; FLAKY: " + strings.Join(o.flaky, ", ")
	}
	return line
}

// execute repeats the failed tests once.
func (r runner) execute(ctx context.Context, s suite, only []string) outcome {
	if s.Prepare != "" {
		if err := r.command(ctx, "sh", "-c", s.Prepare).Run(); err != nil {
			return outcome{err: fmt.Errorf("prepare: %w", err)}
		}
	}
	first := r.attempt(ctx, s, only)
	// A busy host explains neither a data race nor a failure in virtual time, however rare they are.
	conclusive := first.raced || s.Background
	if len(first.failed) == 0 || conclusive || ctx.Err() != nil {
		return first
	}
	fmt.Fprintf(r.out, "=== suite %s: repeating %s\n", s.Name, strings.Join(first.failed, ", "))
	second := r.attempt(ctx, s, first.failed)
	second.cpu += first.cpu
	if second.err == nil || len(second.failed) > 0 {
		second.flaky = lists.Without(first.failed, second.failed)
	}
	return second
}

// attempt runs the named tests, or without any the whole suite.
func (r runner) attempt(ctx context.Context, s suite, tests []string) outcome {
	if len(tests) == 0 {
		tests = s.Tests
	}
	cmd := r.suiteCommand(ctx, s, tests)
	cmd.Stdout = nil
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return outcome{err: err}
	}
	seen, unread := follow(events, r.out)
	err = errors.Join(cmd.Wait(), unread)
	failed := seen.notPassed(tests)
	switch {
	case len(failed) > 0:
		err = fmt.Errorf("did not pass: %s", strings.Join(failed, ", "))
	case seen.aborted:
		err = errors.New("a package did not build, panicked, timed out or failed outside its tests")
	case err == nil && strings.Contains(s.Run, `"$@"`) && len(seen.passed) == 0:
		err = errors.New("its command ran no test")
	}
	return outcome{err: err, cpu: cpuTime(cmd), failed: failed, raced: seen.raced}
}

func (r runner) suiteCommand(ctx context.Context, s suite, tests []string) *exec.Cmd {
	flags := []string{"-json"}
	if len(tests) > 0 {
		flags = append(flags, "-run=^("+strings.Join(tests, "|")+")$")
	}
	switch {
	case s.Run == "":
		return r.command(ctx, goCommand(), append([]string{"test", "./" + s.Package, "-vet=off", "-count=1", "-timeout=80m"}, flags...)...)
	case !s.Background:
		return r.command(ctx, "sh", append([]string{"-c", s.Run, s.Name}, flags...)...)
	}
	// Linux shares processors between sessions before it looks at nice values.
	script := "{ echo 19 > /proc/self/autogroup; } 2>/dev/null; " + s.Run
	cmd := r.command(ctx, "nice", append([]string{"-n", "19", "sh", "-c", script, s.Name}, flags...)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return cmd
}

func (r runner) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = r.root, r.out, os.Stderr
	cmd.Env = append(os.Environ(), "MIGRATOR_NIGHTLY=1", "GO="+goCommand())
	// An interruption must also reach the test binaries that go test has started.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGINT) }
	return cmd
}

func goCommand() string { return cmp.Or(os.Getenv("GO"), "go") }

func cpuTime(cmd *exec.Cmd) time.Duration {
	if cmd.ProcessState == nil {
		return 0
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
