package remote

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"migrator/internal/base/childenv"
	"migrator/internal/remote/sshlink"
)

// followScript runs a command that follows something, such as a journal. It is
// the one command that must not outlive us: whoever follows keeps standard input
// open, and when that is closed (by us, by a service that was killed, by a
// connection that was cut) the command is ended, with its children where the
// node has setsid.
const followScript = begin + `exec 3<&0
if command -v setsid >/dev/null 2>&1; then setsid "$@" 3<&- </dev/null & else "$@" 3<&- </dev/null & fi
c=$!
(trap '' PIPE; while read -r x; do :; done <&3
echo "$m closed" >&2
exec 2>/dev/null
kill -TERM -$c || kill -TERM $c
sleep 1
kill -KILL -$c || kill -KILL $c) >/dev/null &
w=$!
exec 3<&-
wait $c
e=$?
kill $w 2>/dev/null
echo "$m ended $e" >&2
exit $e`

// ErrFewSessions says that a host has no session to spare for a log command.
var ErrFewSessions = sshlink.ErrFewSessions

// ErrNothingToFollow is a log command that ends without a failure, as `docker logs -f` does for a stopped container.
var ErrNothingToFollow = errors.New("exited with code 0 instead of following the log")

// endLimit is how long a command that is told to end may take before what runs
// of it on this machine is killed.
const endLimit = 3 * time.Second

// Follow starts a command that prints what comes, for as long as somebody reads
// it. ctx bounds the start only. Reading ends with an error that says how the
// command ended, with what it complained of, never with io.EOF; Close ends the
// command. Only one goroutine may read.
func (l *Local) Follow(ctx context.Context, argv []string) (io.ReadCloser, error) {
	r, _, err := process{}.follow(ctx, followScript, argv, l.Redact)
	return r, err
}

// Follow is as that of Local. The way must pass standard input on (kubectl exec
// -i, docker exec -i), else the command ends at once.
func (w *Wrapper) Follow(ctx context.Context, argv []string) (io.ReadCloser, error) {
	r, _, err := process{prefix: w.prefix}.follow(ctx, followScript, argv, w.local.Redact)
	return r, err
}

// Follow is as that of Local. It holds one of the host's sessions, of which it
// gets none where the host grants too few (sshlink.ErrFewSessions).
func (s *SSH) Follow(ctx context.Context, argv []string) (io.ReadCloser, error) {
	return s.follow(ctx, followScript, argv, sshlink.Command{})
}

// follow runs a script that ends with its standard input.
func (s *SSH) follow(ctx context.Context, script string, argv []string, c sshlink.Command) (io.ReadCloser, error) {
	if err := sendable(ctx, argv); err != nil {
		return nil, &NotStartedError{Argv: s.redacted(argv), Err: err}
	}
	f := newFollowed(argv, s.Redact)
	life, end := context.WithCancel(context.WithoutCancel(ctx))
	f.end = end
	c.Line, c.Stdout, c.Stderr = shellLine(s.way.become, script, f.mark, argv), f.stdout, f.stderr
	go func() {
		ended, err := s.way.pool.Follow(life, s.way.way, c)
		if err == nil && !isClosed(f.began) {
			err = s.way.refusal(argv[0], ended, f.stderr)
		}
		f.finish(err)
	}()
	return f.started(ctx)
}

// Follow refuses: commands of such a node are for a person to give.
func (m *Manual) Follow(_ context.Context, argv []string) (io.ReadCloser, error) {
	return nil, &NotStartedError{Argv: argv, Err: ErrByHand}
}

// follow runs a script that ends with its standard input, which it gives too.
func (p process) follow(ctx context.Context, script string, argv []string, redact Redactor) (io.ReadCloser, io.Writer, error) {
	f := newFollowed(argv, redact)
	notStarted := func(err error) (io.ReadCloser, io.Writer, error) {
		return nil, nil, &NotStartedError{Argv: f.argv, Err: err}
	}
	if err := startable(ctx, argv); err != nil {
		return notStarted(err)
	}
	whole := behind(p.prefix, behind([]string{"sh", "-c", script, "sh", f.mark}, argv))
	cmd := exec.Command(whole[0], whole[1:]...)
	cmd.Stdout, cmd.Stderr = f.stdout, f.stderr
	cmd.Env = childenv.Environ()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.WaitDelay = leaveAfter
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return notStarted(err)
	}
	if err := cmd.Start(); err != nil {
		return notStarted(err)
	}
	go func() {
		var exit *exec.ExitError
		err := cmd.Wait()
		if errors.As(err, &exit) || errors.Is(err, exec.ErrWaitDelay) {
			err = nil // its marks say more
		}
		if err == nil && !isClosed(f.began) {
			err = p.unbegun(whole[0], f, cmd.ProcessState.ExitCode())
		}
		f.finish(err)
	}()
	f.end = func() {
		_ = stdin.Close()
		select {
		case <-f.over:
		case <-time.After(endLimit):
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		}
	}
	r, err := f.started(ctx)
	return r, stdin, err
}

// unbegun is why a command did not begin although its way did.
func (p process) unbegun(way string, f *followed, exit int) error {
	if exit == 127 && len(f.stderr.noise.data)+len(f.stdout.noise.data) == 0 { // of followScript
		return fmt.Errorf("%s on the node: %w", f.argv[0], exec.ErrNotFound)
	}
	return failure(way, execResult{exit: exit, stderr: f.redact.text(f.stderr.noise.text())})
}

// followed is what a command prints that follows something.
type followed struct {
	argv   []string // redacted
	redact Redactor
	mark   string
	end    func() // has the command end; may be called again

	read           *io.PipeReader
	out            *io.PipeWriter
	stdout, stderr *markedStream
	complaint      rear
	began, over    chan struct{}

	// What follows is written before over is closed, and read after.
	exit   *int
	closed bool // standard input was, and not by us
	err    error
}

func newFollowed(argv []string, redact Redactor) *followed {
	f := &followed{argv: redact.argv(argv), redact: redact, mark: rand.Text(),
		complaint: rear{limit: maxComplaint}, began: make(chan struct{}), over: make(chan struct{})}
	f.read, f.out = io.Pipe()
	// Either mark will do: over ssh the other stream waits until this one is read.
	begin := sync.OnceFunc(func() { close(f.began) })
	f.stdout = newMarked(f.mark, unheard{f.out}, func([]string) { begin() })
	f.stderr = newMarked(f.mark, &f.complaint, func(args []string) { begin(); f.told(args) })
	return f
}

// unheard takes everything, also when nobody reads any more: a command that is
// being ended must not hang on its output.
type unheard struct{ to io.Writer }

func (u unheard) Write(p []byte) (int, error) {
	_, _ = u.to.Write(p)
	return len(p), nil
}

// told reads the marks on the stream of complaints.
func (f *followed) told(args []string) {
	if exit, ok := number(args, "ended"); ok {
		f.exit = &exit
	}
	f.closed = f.closed || len(args) == 1 && args[0] == "closed"
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// started waits until the command runs on the node.
func (f *followed) started(ctx context.Context) (io.ReadCloser, error) {
	select {
	case <-f.began:
		return f, nil
	case <-f.over:
		if isClosed(f.began) {
			return f, nil // what it said before it ended is still to be read
		}
		return nil, f.err
	case <-ctx.Done():
		err := &NotStartedError{Argv: f.argv, Err: fmt.Errorf("the node did not start it in time: %w", ctx.Err())}
		return nil, errors.Join(err, f.Close())
	}
}

// finish is called once, when nothing more comes. The way's own error is nil
// where the marks say how the command ended.
func (f *followed) finish(err error) {
	_, _ = f.stdout.close(), f.stderr.close() // both take everything
	began := isClosed(f.began)
	switch {
	case err != nil && !began:
		f.err = &NotStartedError{Argv: f.argv, Err: err}
	case err != nil:
		f.err = fmt.Errorf("%s: %w", f.argv[0], err)
	case f.closed:
		f.err = fmt.Errorf("%s exited because its standard input was closed: docker exec and kubectl exec need -i", f.argv[0])
	case f.exit != nil && *f.exit == 0:
		f.err = fmt.Errorf("%s %w", f.argv[0], ErrNothingToFollow)
	case f.exit != nil:
		f.err = failure(f.argv[0], execResult{exit: *f.exit, stderr: f.redact.text(f.complaint.text())})
	default:
		f.err = fmt.Errorf("%s: the connection to the node was closed", f.argv[0])
	}
	_ = f.out.CloseWithError(f.err) // never fails
	close(f.over)
}

// Read blocks until there is something.
func (f *followed) Read(p []byte) (int, error) { return f.read.Read(p) }

// Close ends the command and waits until nothing of it is left here.
func (f *followed) Close() error {
	_ = f.read.CloseWithError(io.ErrClosedPipe) // never fails; a writer that waits goes on
	f.end()
	select {
	case <-f.over:
		return nil
	case <-time.After(endLimit):
		return fmt.Errorf("stop %s: it does not exit", commandLine(f.argv))
	}
}

var _ = [...]interface {
	Follow(context.Context, []string) (io.ReadCloser, error)
}{(*Local)(nil), (*Wrapper)(nil), (*SSH)(nil), (*Manual)(nil)}
