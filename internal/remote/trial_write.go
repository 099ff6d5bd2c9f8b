package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"
)

// trialGrowth is how many bytes a trial allows for the lines that a plan adds to a file.
const trialGrowth = 4096

var (
	errMountPoint = errors.New("it is a mount point, which a rename cannot replace: mount its directory instead")
	errProtected  = errors.New("a rename cannot replace it: check the file and its directory for the attributes immutable and " +
		"append-only (lsattr), and the directory for the sticky bit")
)

// try fails where the write would, but leaves the file and its backups alone. Two temporary files
// stand in for the backup and the new content, and the rename happens between them.
func (w *writing) try(ctx context.Context, found entry) error {
	var present []byte
	if found.exists {
		var err error
		if present, err = w.requireReplaceable(ctx, found); err != nil {
			return err
		}
	}
	looks, err := w.model(ctx, found)
	if err != nil {
		return err
	}
	filler := bytes.Repeat([]byte("#"), len(present)+trialGrowth) // a leftover must contain no secret
	first, err := w.aside(ctx, w.target, filler, looks)
	if err != nil {
		return err
	}
	second, err := w.aside(ctx, w.target, filler, looks)
	if err == nil {
		if err = w.on.rename(ctx, second, first); err != nil {
			err = w.drop(ctx, second, err)
		}
	}
	return w.drop(ctx, first, err)
}

// requireReplaceable checks what depends on the existing file, and returns its content.
func (w *writing) requireReplaceable(ctx context.Context, found entry) ([]byte, error) {
	present, err := readWhole(ctx, w.on, w.target, found)
	if err != nil {
		return nil, err
	}
	if _, err := w.hasBackup(ctx, present); err != nil {
		return nil, fmt.Errorf("back up: %w", err)
	}
	mounts, err := w.on.section(ctx, mountTable, 0, MaxFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // only Linux has the table, and can mount a file
		return nil, fmt.Errorf("read %s: %w", mountTable, err)
	}
	if point, _ := mountOf(mounts, w.target); point == w.target {
		return nil, errMountPoint
	}
	return present, w.on.mayReplace(ctx, w.target)
}

// The kernel runs the same checks on the target of rmdir as on that of a rename: a read-only file
// system, the directory's permissions, its sticky bit, and the attributes of both. Only then does it
// notice that a regular file is not a directory. So rmdir answers the question, and cannot succeed.

func (osFiles) mayReplace(ctx context.Context, file string) error {
	return done(ctx, func() error {
		switch err := syscall.Rmdir(file); {
		case errors.Is(err, syscall.ENOTDIR):
			return nil
		case errors.Is(err, syscall.EPERM):
			return errProtected
		default:
			return err
		}
	})
}

// mayReplace learns how the node words "not a directory" from a path below the file. On a node
// whose rmdir reports nothing, only the temporary files are tried.
func (a argvFiles) mayReplace(ctx context.Context, file string) error {
	const below = "migrator-trial"
	control, err := a.run(ctx, nil, maxPath, "rmdir", path.Join(file, below))
	if err != nil {
		return err
	}
	_, rest, _ := strings.Cut(control.stderr, below)
	notADirectory, _, _ := strings.Cut(rest, "\n")
	r, err := a.run(ctx, nil, maxPath, "rmdir", file)
	if err != nil || strings.Contains(r.stderr, strings.TrimLeft(notADirectory, `'"`)) {
		return err
	}
	refused := errors.New("a rename cannot replace it")
	if explained := a.whyUnwritten(ctx, file, 0, refused); explained != refused {
		return explained
	}
	return errProtected
}

const mountTable = "/proc/mounts"

// mountOf finds the mount that contains a path: the last one with the longest mount point, because
// later mounts cover earlier ones.
func mountOf(table []byte, at string) (point string, readOnly bool) {
	for line := range strings.Lines(string(table)) {
		f := strings.Fields(line)
		if len(f) < 4 {
			continue
		}
		p := spaces.Replace(f[1])
		if strings.HasPrefix(at+"/", strings.TrimSuffix(p, "/")+"/") && len(p) >= len(point) {
			point, readOnly = p, slices.Contains(strings.Split(f[3], ","), "ro")
		}
	}
	return point, readOnly
}
