package remote

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"migrator/internal/base/limit"
)

// ErrTooLarge is a file above the bound of a whole read.
var ErrTooLarge = errors.New("it exceeds the size limit")

func tooLarge(size int64) error { return fmt.Errorf("%w of %s", ErrTooLarge, limit.Limit{Max: size}) }

// ErrNotRegular is a path that is no regular file.
var ErrNotRegular = errors.New("not a regular file")

// ErrInDoubt is a write whose end was not seen: read the file to know.
var ErrInDoubt = errors.New("the write may or may not have happened")

// ErrNoAnswer is a way to a node that runs, but does not lead there just now, as
// to a container that is gone.
var ErrNoAnswer = errors.New("the node is unreachable")

// commandLine names a command in an error. The rest of a script would push the cause out of sight.
func commandLine(argv []string) string {
	first, _, isScript := strings.Cut(strings.Join(argv, " "), "\n")
	if isScript {
		return first + " ..."
	}
	return first
}

// NotStartedError is a command that certainly had no effect.
type NotStartedError struct {
	Argv []string // redacted
	Err  error
}

func (e *NotStartedError) Error() string {
	return fmt.Sprintf("start %s: %v", commandLine(e.Argv), e.Err)
}

// Unwrap gives the cause, such as exec.ErrNotFound.
func (e *NotStartedError) Unwrap() error { return e.Err }

// NoProgram says that the node was reached and has no such program.
func (e *NotStartedError) NoProgram() bool { return errors.Is(e.Err, exec.ErrNotFound) }

// BecomeError is a node whose become, such as sudo, refuses to run anything.
type BecomeError struct{ Err error }

func (e *BecomeError) Error() string { return e.Err.Error() }

// StillRunningError is a command that outlived its deadline. It was not
// touched: it may still end well, and killing it could tear a node.
type StillRunningError struct {
	Argv   []string // redacted
	PID    int      // also the id of its process group; 0: the node did not say that it began
	Result Result   // output so far
	Err    error    // why we stopped waiting
}

func (e *StillRunningError) Error() string {
	if e.PID == 0 {
		return fmt.Sprintf("run %s: it may still be running: %v", commandLine(e.Argv), e.Err)
	}
	return fmt.Sprintf("run %s: still running as process %d: %v", commandLine(e.Argv), e.PID, e.Err)
}

// Unwrap gives the context's error.
func (e *StillRunningError) Unwrap() error { return e.Err }

// ChangedError is a file that is not what the writer expected. Want and Got
// are hashes; empty means no file.
type ChangedError struct {
	Path string
	Want string
	Got  string
}

func (e *ChangedError) Error() string {
	return fmt.Sprintf("write %s: expected %s, found %s; the file was modified outside migrator", e.Path, named(e.Want), named(e.Got))
}

func named(hash string) string {
	if hash == "" {
		return "no file"
	}
	return "content " + hash[:min(12, len(hash))]
}
