package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

// runner runs suites in one checkout, and records their results.
type runner struct {
	root string
	out  io.Writer
	now  func() time.Time
}

// run runs one suite and returns its line of the summary.
func (r runner) run(ctx context.Context, s suite) (summary string, passed bool) {
	commit, _ := git(r.root, "rev-parse", "HEAD")
	clean := r.isAt(commit)
	begun := r.now()
	cpu, err := r.execute(ctx, s)
	ended := r.now()
	took := ended.Sub(begun).Round(time.Second)
	summary = fmt.Sprintf("passed in %s (%d CPU seconds)", took, int(cpu.Seconds()))
	if err != nil {
		summary = fmt.Sprintf("FAILED in %s: %v", took, err)
	}
	switch {
	case ctx.Err() != nil:
		return fmt.Sprintf("interrupted after %s", took), false
	case !clean || !r.isAt(commit):
		return summary + "; not recorded, because it did not run on a commit", err == nil
	}
	at := ended.UTC().Truncate(time.Second)
	unsaved := updateResult(r.root, s.Name, func(last *result) {
		if err != nil {
			last.Failed = at
			return
		}
		*last = result{Commit: commit, Passed: at, Seconds: int(took.Seconds()), CPUSeconds: int(cpu.Seconds()), Definition: s.fingerprint()}
	})
	if unsaved != nil {
		return fmt.Sprintf("%s; not recorded: %v", summary, unsaved), false
	}
	return summary, err == nil
}

// isAt reports whether the working tree is that commit.
func (r runner) isAt(commit string) bool {
	updating.Lock() // an update has a temporary file in the tree
	defer updating.Unlock()
	changed, err := changedSince(r.root, commit)
	return err == nil && len(changed) == 0
}

// execute returns the CPU time of the suite's processes. Containers are not among them.
func (r runner) execute(ctx context.Context, s suite) (time.Duration, error) {
	if s.Prepare != "" {
		if err := r.command(ctx, "sh", "-c", s.Prepare).Run(); err != nil {
			return 0, fmt.Errorf("prepare: %w", err)
		}
	}
	if s.Run != "" {
		cmd := r.command(ctx, "sh", "-c", s.Run)
		if s.Background {
			// Linux shares processors between sessions before it looks at nice values.
			cmd = r.command(ctx, "nice", "-n", "19", "sh", "-c", "{ echo 19 > /proc/self/autogroup; } 2>/dev/null; "+s.Run)
			cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
		}
		err := cmd.Run()
		return cpuTime(cmd), err
	}
	cmd := r.command(ctx, goCommand(), "test", "-json", "-vet=off", "-count=1", "-timeout=80m", "-run=^("+strings.Join(s.Tests, "|")+")$", "./"+s.Package)
	cmd.Stdout = nil
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return 0, err
	}
	passed, unread := r.follow(events)
	err = errors.Join(cmd.Wait(), unread)
	// go test succeeds if a test is skipped or no longer exists.
	if missing := slices.DeleteFunc(slices.Clone(s.Tests), func(name string) bool { return passed[name] }); len(missing) > 0 {
		err = fmt.Errorf("did not pass: %s", strings.Join(missing, ", "))
	}
	return cpuTime(cmd), err
}

// follow prints the output of go test -json, and returns the tests that passed.
func (r runner) follow(events io.Reader) (map[string]bool, error) {
	passed := map[string]bool{}
	lines := bufio.NewReader(events)
	for current := ""; ; {
		line, err := lines.ReadBytes('\n')
		var e struct{ Action, Test, Output string }
		if json.Unmarshal(line, &e) != nil {
			e.Output = string(line)
		}
		if e.Output != "" && e.Test != "" && e.Test != current {
			current = e.Test
			fmt.Fprintln(r.out, "=== NAME ", current) // as go test -v does for parallel tests
		}
		fmt.Fprint(r.out, e.Output)
		if e.Action == "pass" {
			passed[e.Test] = true
		}
		if errors.Is(err, io.EOF) {
			return passed, nil
		}
		if err != nil {
			return passed, err
		}
	}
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
