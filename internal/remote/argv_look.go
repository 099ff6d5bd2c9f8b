package remote

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	maxPath     = 4096 // bytes, as the kernel's PATH_MAX
	pathsAtOnce = 200  // of one stat
	statFormat  = "%f %s %d %i %u %g %Y %n"
	root        = "/."
)

// lookAll costs one command, unless a folder on the way is missing or closed.
// That stat exits 1 says little: a missing file and a container that is gone do
// the same. So it is asked for the folder of each path too, which shows only to
// who may enter it, and last for the root, which always shows where stat ran
// and its answer came whole.
func (a argvFiles) lookAll(ctx context.Context, paths []string) ([]entry, error) {
	seen := make([]entry, 0, len(paths))
	for part := range slices.Chunk(paths, pathsAtOnce) {
		asked := slices.Clone(part)
		for _, p := range part {
			if in := entered(path.Dir(p)); !slices.Contains(asked, in) {
				asked = append(asked, in)
			}
		}
		found, err := a.stat(ctx, asked)
		if err != nil {
			return nil, err
		}
		for _, p := range part {
			e, ok := found[p]
			if _, enter := found[entered(path.Dir(p))]; !ok && !enter {
				if e, err = a.unseen(ctx, p); err != nil {
					return nil, err
				}
			}
			seen = append(seen, e)
		}
	}
	return seen, nil
}

// entered is a folder as only those see it who may enter it.
func entered(dir string) string { return strings.TrimSuffix(dir, "/") + "/." }

// stat describes those of the paths that show.
func (a argvFiles) stat(ctx context.Context, paths []string) (map[string]entry, error) {
	for _, p := range paths {
		if !path.IsAbs(p) || strings.ContainsAny(p, "\n\x00") || len(p) >= maxPath {
			return nil, fmt.Errorf("%q is not a single-line absolute path", plain(p))
		}
	}
	argv := append([]string{"stat", "-L", "-c", statFormat}, paths...)
	if !slices.Contains(paths, root) {
		argv = append(argv, root)
	}
	r, err := a.run(ctx, nil, int64(len(argv))*(maxPath+200), argv...)
	if err != nil {
		return nil, err
	}
	found := map[string]entry{}
	for line := range strings.Lines(string(r.stdout)) {
		name, e, err := parseStat(line)
		if err != nil {
			return nil, err
		}
		found[name] = e
	}
	if _, ok := found[root]; !ok {
		return nil, fmt.Errorf("%w: %w", ErrNoAnswer, failure("stat", r))
	}
	return found, nil
}

// unseen says why a path shows as little as its folder: a folder on the way is
// missing, then so is the path; or it may not be entered, or is no folder.
func (a argvFiles) unseen(ctx context.Context, at string) (entry, error) {
	var ancestors, way []string
	for dir := path.Dir(at); dir != "/"; dir = path.Dir(dir) {
		ancestors, way = append(ancestors, dir), append(way, dir, entered(dir))
	}
	found, err := a.stat(ctx, way)
	if err != nil {
		return entry{}, err
	}
	for _, dir := range slices.Backward(ancestors) {
		if _, ok := found[entered(dir)]; ok {
			continue
		}
		switch e, ok := found[dir]; {
		case !ok:
			return entry{}, nil
		case !e.mode.IsDir():
			return entry{err: fmt.Errorf("%s: %w", dir, syscall.ENOTDIR)}, nil
		default:
			return entry{err: fmt.Errorf("cannot traverse %s: %w", dir, fs.ErrPermission)}, nil
		}
	}
	return entry{}, errors.New("its directory was created or became accessible during the read")
}

func parseStat(line string) (name string, e entry, err error) {
	line, whole := strings.CutSuffix(line, "\n")
	fields := strings.SplitN(line, " ", 8)
	if strings.HasSuffix(line, "\r") {
		return "", e, errors.New("the access command allocates a terminal, which alters the output of commands: remove -t")
	}
	var mode, uid, gid uint32
	var size, mtime uint64
	_, err = fmt.Sscanf(line, "%x %d %d %d %d %d %d ", &mode, &size, &e.device, &e.inode, &uid, &gid, &mtime)
	if err != nil || !whole || len(fields) != 8 {
		return "", entry{}, fmt.Errorf("stat printed %q", plain(line))
	}
	e.exists, e.mode, e.size, e.mtime = true, fileMode(mode), int64(size), time.Unix(int64(mtime), 0)
	e.uid, e.gid = int(uid), int(gid)
	return fields[7], e, nil
}

// fileMode translates st_mode. Pipes, sockets and devices are all irregular files.
func fileMode(mode uint32) fs.FileMode {
	out := fs.FileMode(mode & 0o777)
	switch mode & syscall.S_IFMT {
	case syscall.S_IFREG:
	case syscall.S_IFDIR:
		out |= fs.ModeDir
	default:
		out |= fs.ModeIrregular
	}
	return out
}
