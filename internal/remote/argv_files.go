package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"
)

const (
	readBlock  = 4096    // bytes of dd's block: its skip and count are in blocks
	writeBlock = 65536   // bytes
	maxNames   = 4 << 20 // bytes of the names in a folder
)

// argvFiles are the files of a node that only commands reach, with tools that
// the smallest image has: those of busybox and of coreutils. Never a shell, and
// never a judgement by what a tool complains: that is in any language, and what
// stands between us and the node (docker, kubectl, sudo) fails with exit codes
// of its own. After a command that failed the files are looked at.
type argvFiles struct {
	on     runner
	redact Redactor // of what errors show; nil keeps all
}

func (a argvFiles) look(ctx context.Context, paths ...string) ([]entry, error) {
	return a.lookAll(ctx, paths)
}

func (a argvFiles) resolve(ctx context.Context, at string) (string, error) {
	r, err := a.run(ctx, nil, 2*maxPath, "readlink", "-f", at)
	if err != nil {
		return "", err
	}
	target, whole := strings.CutSuffix(string(r.stdout), "\n")
	if r.exit != 0 {
		e, err := lookAt(ctx, a, at)
		switch {
		case errors.Is(err, ErrNoAnswer):
			return "", err
		case err == nil && !e.exists:
			return "", fs.ErrNotExist
		}
	}
	if r.exit != 0 || !whole || !path.IsAbs(target) || strings.ContainsRune(target, '\n') {
		return "", fmt.Errorf("cannot resolve its symlinks: %w", failure("readlink", r))
	}
	return target, nil
}

func (a argvFiles) section(ctx context.Context, at string, offset, n int64) ([]byte, error) {
	skip := offset / readBlock
	inside := offset - skip*readBlock
	count := (inside + n + readBlock - 1) / readBlock
	r, err := a.run(ctx, nil, count*readBlock, "dd", "if="+at, "bs="+itoa(readBlock), "skip="+itoa(skip), "count="+itoa(count))
	if err != nil {
		return nil, err
	}
	if r.exit != 0 {
		return nil, a.whyUnread(ctx, at, offset, r)
	}
	data := r.stdout[min(inside, int64(len(r.stdout))):]
	return data[:min(n, int64(len(data)))], nil
}

func (a argvFiles) fill(ctx context.Context, at string, offset int64, b []byte) (int, error) {
	data, err := a.section(ctx, at, offset, int64(len(b)))
	return copy(b, data), err
}

func (a argvFiles) list(ctx context.Context, dir string) ([]string, error) {
	r, err := a.run(ctx, nil, maxNames, "ls", "-a", dir)
	if err != nil {
		return nil, err
	}
	if r.exit != 0 {
		return nil, a.whyUnread(ctx, dir, 0, r)
	}
	names, whole := strings.CutSuffix(string(r.stdout), "\n")
	if !whole {
		return nil, errShort
	}
	return strings.Split(names, "\n"), nil
}

// create writes under mktemp's private mode and sets the right one last: a file
// that its owner may only read is written by nobody but root.
func (a argvFiles) create(ctx context.Context, prefix string, data []byte, as model) (string, error) {
	at, err := a.private(ctx, prefix)
	if err != nil {
		return "", err
	}
	if err := a.own(ctx, at, as); err != nil {
		return at, err
	}
	if err := a.write(ctx, at, data); err != nil {
		return at, err
	}
	if as.original != "" { // cp must be able to open the file for writing
		if err := a.copyAttributes(ctx, as.original, at); err != nil {
			return at, err
		}
	}
	return at, a.do(ctx, at, nil, "chmod", fmt.Sprintf("%04o", as.mode.Perm()), at)
}

// private makes an empty file that only its owner may open.
func (a argvFiles) private(ctx context.Context, prefix string) (string, error) {
	const random = "XXXXXX"
	r, err := a.run(ctx, nil, 2*maxPath, "mktemp", prefix+random)
	if err != nil {
		return "", err
	}
	if r.exit != 0 {
		return "", a.whyUnwritten(ctx, prefix, 0, failure("mktemp", r))
	}
	at, whole := strings.CutSuffix(string(r.stdout), "\n")
	if !whole || len(at) != len(prefix)+len(random) || !strings.HasPrefix(at, prefix) {
		return "", fmt.Errorf("mktemp printed %q", plain(string(r.stdout)))
	}
	return at, nil
}

// own gives a file to whom it shall belong.
func (a argvFiles) own(ctx context.Context, at string, as model) error {
	owner := strconv.Itoa(as.uid) + ":" + strconv.Itoa(as.gid)
	if as.keep { // a change to the same owner is allowed to everybody
		if err := a.do(ctx, at, nil, "chown", owner, at); err != nil {
			return fmt.Errorf("preserve its owner %s: %w", owner, err)
		}
	} else if _, err := a.run(ctx, nil, maxPath, "chown", owner, at); err != nil {
		return err // an exit code only says that it stays with us
	}
	return nil
}

// write reads back what it wrote: a way to the node that loses standard input
// half-way gives dd the end of a file, and dd is content with that.
func (a argvFiles) write(ctx context.Context, at string, data []byte) error {
	if err := a.do(ctx, at, data, "dd", "of="+at, "bs="+itoa(writeBlock), "conv=fsync"); err != nil {
		return err
	}
	got, err := a.section(ctx, at, 0, int64(len(data))+1)
	if err != nil {
		return fmt.Errorf("read back: %w", err)
	}
	if !bytes.Equal(got, data) {
		return fmt.Errorf("%d bytes were sent, but %d arrived: %w", len(data), len(got), errNotPassed)
	}
	return nil
}

// errNotPassed is content that did not arrive as it was sent.
var errNotPassed = errors.New("the access command does not pass standard input through (docker and kubectl need exec -i, without -t)")

// rename believes no exit code but 0: a connection that breaks after the rename
// ends kubectl and docker with an error too. It was done if the first name is
// gone and the second there; then the caller reads back.
func (a argvFiles) rename(ctx context.Context, from, to string) error {
	r, err := a.run(ctx, nil, maxPath, "mv", "-f", from, to)
	var notStarted *NotStartedError
	switch {
	case errors.As(err, &notStarted):
		return err
	case err != nil:
		return fmt.Errorf("%w: %w", ErrInDoubt, err)
	case r.exit != 0:
		seen, err := a.look(ctx, from, to)
		if err != nil {
			return fmt.Errorf("%w: %w: %w", ErrInDoubt, failure("mv", r), err)
		}
		if seen[0].exists || !seen[1].exists {
			return a.whyUnwritten(ctx, to, 0, failure("mv", r))
		}
	}
	// The file's mode came after its content. Older tools take no operand here, or
	// write back all file systems. What is lost with the power is the new name,
	// and the old file is whole then.
	_, _ = a.run(ctx, nil, maxPath, "sync", to, path.Dir(to))
	return nil
}

func (a argvFiles) remove(ctx context.Context, paths ...string) error {
	r, err := a.run(ctx, nil, maxPath, append([]string{"rm", "-f"}, paths...)...)
	if err == nil && r.exit != 0 {
		err = failure("rm", r)
	}
	return err
}

// do runs a command that changes something at a path, and must exit 0.
func (a argvFiles) do(ctx context.Context, at string, stdin []byte, argv ...string) error {
	r, err := a.run(ctx, stdin, maxPath, argv...)
	if err == nil && r.exit != 0 {
		err = a.whyUnwritten(ctx, at, len(stdin), failure(argv[0], r))
	}
	return err
}

func (a argvFiles) run(ctx context.Context, stdin []byte, limit int64, argv ...string) (execResult, error) {
	r, err := a.on.run(ctx, argv, stdin, limit)
	if err != nil {
		return execResult{}, &wayError{err: err, text: a.redact.text(err.Error())}
	}
	r.stderr = a.redact.text(r.stderr)
	return r, nil
}

// wayError is a way to the node that failed. It is never a missing or closed
// file of the node, though a missing kubectl or key file is one of this machine.
type wayError struct {
	err  error
	text string
}

func (e *wayError) Error() string { return e.text }

// Is lets through what concerns the way.
func (e *wayError) Is(target error) bool {
	return target != fs.ErrNotExist && target != fs.ErrPermission && errors.Is(e.err, target)
}

// As finds kinds of errors of the way.
func (e *wayError) As(target any) bool { return errors.As(e.err, target) }

// whyUnread says why a file or folder that was there could not be read.
func (a argvFiles) whyUnread(ctx context.Context, at string, offset int64, r execResult) error {
	e, err := lookAt(ctx, a, at)
	switch {
	case err != nil:
		return err
	case !e.exists:
		return fs.ErrNotExist
	case offset > e.size:
		return fmt.Errorf("it was truncated to %d bytes while it was being read", e.size)
	}
	if a.may(ctx, "-r", at) {
		return failure("reading", r)
	}
	return fmt.Errorf("%w: %w", fs.ErrPermission, failure("reading", r))
}

func itoa(n int64) string { return strconv.FormatInt(n, 10) }
