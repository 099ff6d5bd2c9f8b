package remote

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"strings"
	"syscall"

	"migrator/internal/remote/sshlink"
)

// overSSH runs commands on a host.
type overSSH struct {
	pool   *sshlink.Pool
	way    sshlink.Way
	become []string
	redact Redactor
}

func (o overSSH) run(ctx context.Context, argv []string, stdin []byte, limit int64) (execResult, error) {
	if err := sendable(ctx, argv); err != nil {
		return execResult{}, &NotStartedError{Argv: argv, Err: err}
	}
	out := &head{limit: limit, full: func() {}}
	complaint := &rear{limit: maxComplaint}
	mark := rand.Text()
	stdout := newMarked(mark, out, nil)
	stderr := newMarked(mark, complaint, nil)
	ended, err := o.pool.Exec(ctx, o.way, sshlink.Command{Line: shellLine(o.become, plainScript, mark, argv), Stdin: stdin, Stdout: stdout, Stderr: stderr})
	if err = errors.Join(err, stdout.close(), stderr.close()); err != nil {
		return execResult{}, o.why(argv, err)
	}
	if !stderr.began {
		return execResult{}, &NotStartedError{Argv: argv, Err: o.refusal(argv[0], ended, stderr)}
	}
	return execResult{exit: exitOf(ended), stdout: out.data, stderr: complaint.text()}, nil
}

// why tells a command that was never sent from one whose end is unknown.
func (o overSSH) why(argv []string, err error) error {
	var notRun *sshlink.NotRunError
	if errors.As(err, &notRun) {
		return &NotStartedError{Argv: argv, Err: notRun.Err}
	}
	return err
}

// sendable also refuses what no argv can hold; a line end is quoted well by
// every POSIX shell.
func sendable(ctx context.Context, argv []string) error {
	if err := startable(ctx, argv); err != nil {
		return err
	}
	if strings.HasPrefix(argv[0], "-") {
		return fmt.Errorf("%q is not a program", argv[0])
	}
	for _, a := range argv {
		if strings.ContainsRune(a, 0) {
			return errors.New("an argument contains a NUL byte")
		}
	}
	return nil
}

// refusal says why the host did not start a command that it was given.
func (o overSSH) refusal(program string, ended sshlink.Ended, stderr *markedStream) error {
	said := plain(o.redact.text(stderr.noise.text()))
	where := "on " + o.way.Host
	switch {
	case said == "" && ended.Exit == 127:
		return fmt.Errorf("%s %s: %w", program, where, exec.ErrNotFound)
	case len(o.become) > 0 && said != "" && !strings.Contains(said, path.Base(o.become[0])):
		return fmt.Errorf("neither the login shell nor %s %s ran the command (exit code %d): %q", o.become[0], where, ended.Exit, said)
	case len(o.become) > 0 && ended.Exit != 127:
		user := o.way.User
		if user == "" {
			user = "the login user"
		}
		return &BecomeError{fmt.Errorf("%s %s denied the command: %q. Allow %s to use it without a password or a terminal, in a file under /etc/sudoers.d on that host: %s ALL=(ALL) NOPASSWD: ALL",
			o.become[0], where, said, user, strings.ReplaceAll(user, "the login user", "USER"))}
	case said == "":
		return fmt.Errorf("the login shell %s did not run the command and exited with code %d", where, ended.Exit)
	}
	return fmt.Errorf("the login shell %s did not run the command and exited with code %d: %q", where, ended.Exit, said)
}

// Run starts argv on the host. It outlives the connection; see relayScript. A
// *StillRunningError names a process of the host.
func (s *SSH) Run(ctx context.Context, argv []string) (Result, error) {
	ctx, cancel := limited(ctx, runLimit)
	defer cancel()
	if err := sendable(ctx, argv); err != nil {
		return Result{}, &NotStartedError{Argv: s.redacted(argv), Err: err}
	}
	c := newCommand()
	ended, err := s.way.pool.Exec(ctx, s.way.way, sshlink.Command{
		Line: shellLine(s.way.become, relayScript, c.mark, argv), Stdin: []byte(c.mark + "\n"), Ready: c.began,
		Stdout: c.stdout, Stderr: c.stderr, Ended: c.ended})
	result := c.result().covered(s.Redact)
	var notRun *sshlink.NotRunError
	switch {
	case c.exit != nil: // it ended, whatever became of the connection afterwards
		return result, nil
	case c.expired:
		return Result{}, &NotStartedError{Argv: s.redacted(argv), Err: fmt.Errorf("%w: the confirmation of the command did not reach %s in time; the login shell and become must pass standard input through", ErrNoAnswer, s.way.way.Host)}
	case errors.As(err, &notRun):
		return Result{}, &NotStartedError{Argv: s.redacted(argv), Err: notRun.Err}
	case err != nil && c.pid == 0: // it was never confirmed
		return Result{}, &NotStartedError{Argv: s.redacted(argv), Err: err}
	case err != nil && ctx.Err() != nil:
		return result, &StillRunningError{Argv: s.redacted(argv), PID: c.pid, Result: result, Err: ctx.Err()}
	case err != nil:
		return result, fmt.Errorf("run %s: %w", commandLine(s.redacted(argv)), err)
	case !c.stderr.began:
		return Result{}, &NotStartedError{Argv: s.redacted(argv), Err: s.way.refusal(argv[0], ended, c.stderr)}
	}
	return result, fmt.Errorf("run %s: the shell on %s exited (code %d) before it reported the command's result", commandLine(s.redacted(argv)), s.way.way.Host, ended.Exit)
}

func (s *SSH) redacted(argv []string) []string { return s.Redact.argv(argv) }

// exitOf is the exit code of a command that the host told of.
func exitOf(e sshlink.Ended) int {
	if e.Signal == "" {
		return e.Exit
	}
	return 128 + signals[e.Signal]
}

// signals that end a command which did nothing wrong; of others 0 is enough.
var signals = map[string]int{"HUP": 1, "INT": 2, "QUIT": 3, "KILL": 9, "SEGV": 11, "PIPE": 13, "TERM": 15}

// signalOf names the signal that a shell's exit code stands for. A program
// that exits so by itself, as Java does after SIGTERM, looks the same.
func signalOf(exit int) string {
	if exit <= 128 || exit > 128+31 {
		return ""
	}
	return syscall.Signal(exit - 128).String()
}
