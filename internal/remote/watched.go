package remote

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"strings"

	"migrator/internal/remote/sshlink"
)

// Watched is a Node that caches repeated reads. A long-running shell on the host detects changes,
// so a cache hit starts no process there and logs nothing. If the data has changed or the shell
// cannot check it, the read goes to the underlying Node.
type Watched struct {
	Node
	watcher *watcher
	// The following fields mirror the state of the current shell. The watcher's lock guards them.
	generation int
	files      map[string]*watchedFile
	logs       map[string]*watchedLog
}

// Watch wraps a node in a Watched if it is accessed through commands. Local reads need no process,
// so a local node is returned unchanged. Close stops the watcher.
func Watch(node Node) Node {
	var start func(context.Context) (io.ReadWriteCloser, error)
	switch n := node.(type) {
	case *SSH:
		start = n.watch
	case *Wrapper:
		start = n.watch
	case *Pod:
		start = n.watch
	default:
		return node
	}
	return &Watched{Node: node, watcher: newWatcher(start), files: map[string]*watchedFile{}, logs: map[string]*watchedLog{}}
}

// Close stops the shell on the node.
func (w *Watched) Close() error { return w.watcher.close() }

// Follow delegates to the underlying node.
func (w *Watched) Follow(ctx context.Context, argv []string) (io.ReadCloser, error) {
	return w.Node.(interface {
		Follow(context.Context, []string) (io.ReadCloser, error)
	}).Follow(ctx, argv)
}

// shellSession is the standard output and input of a running shell.
type shellSession struct {
	io.ReadCloser
	io.Writer
}

// watch starts the shell in an SSH session, which is released before that of any log command.
func (s *SSH) watch(ctx context.Context) (io.ReadWriteCloser, error) {
	in, to := io.Pipe()
	from, err := s.follow(ctx, watchScript, []string{"sh"}, sshlink.Command{Input: in, Yields: true})
	if err != nil {
		return nil, err
	}
	return shellSession{from, to}, nil
}

// watch starts the shell. The prefix must forward standard input, as it must for file operations.
func (w *Wrapper) watch(ctx context.Context) (io.ReadWriteCloser, error) {
	if err := w.startable(ctx, []string{"sh"}); err != nil {
		return nil, err
	}
	from, to, err := process{prefix: w.prefix}.follow(ctx, watchScript, []string{"sh"}, w.local.Redact)
	if err != nil {
		return nil, err
	}
	return shellSession{from, to}, nil
}

// watchedFile is the cache entry for a small or missing file.
type watchedFile struct {
	id      int
	changes int // number of changes that the shell has detected
	read    *cachedRead
}

// cachedRead is the result of a read that started after the last detected change.
type cachedRead struct {
	data []byte
	err  error // nil or fs.ErrNotExist
}

const maxWatched = 64 // files per node

// ReadFile implements Node.
func (w *Watched) ReadFile(ctx context.Context, path string) ([]byte, error) {
	if pod := KubeOf(w); pod != nil && pod.Keeps(path) { // the shell would see the generated file
		return w.Node.ReadFile(ctx, path)
	}
	f, changes, cached := w.checkFile(ctx, path)
	if cached != nil {
		return bytes.Clone(cached.data), cached.err
	}
	data, err := w.Node.ReadFile(ctx, path)
	if f != nil && (err == nil || errors.Is(err, fs.ErrNotExist)) && w.watcher.lock(ctx) == nil {
		if f.changes == changes {
			f.read = &cachedRead{bytes.Clone(data), err}
		}
		w.watcher.unlock()
	}
	return data, err
}

// checkFile returns a file's cache entry, its change count and, if the file is unchanged, the
// cached read. The entry is nil if the shell cannot check the file.
func (w *Watched) checkFile(ctx context.Context, path string) (f *watchedFile, changes int, cached *cachedRead) {
	if !isWatchable(path) || w.watcher.lock(ctx) != nil {
		return nil, 0, nil
	}
	defer w.watcher.unlock()
	if !w.syncShell(ctx) {
		return nil, 0, nil
	}
	f = w.files[path]
	if f == nil {
		if len(w.files) >= maxWatched {
			return nil, 0, nil
		}
		f = &watchedFile{id: len(w.files)}
		w.files[path] = f
	}
	r := w.watcher.query(ctx, "file %d %s", f.id, path)
	if r.err != nil {
		return nil, 0, nil
	}
	if r.status != "same" {
		f.changes++
		f.read = nil
	}
	return f, f.changes, f.read
}

// syncShell reports whether a shell is running, and invalidates the cache if the shell was
// replaced.
func (w *Watched) syncShell(ctx context.Context) bool {
	if !w.watcher.ensureShell(ctx) {
		return false
	}
	if w.generation != w.watcher.generation {
		w.generation = w.watcher.generation
		clear(w.files)
		for _, l := range w.logs {
			l.fd = 0
		}
	}
	return true
}

// isWatchable reports whether a path can be sent in the shell's line protocol.
func isWatchable(path string) bool {
	return strings.HasPrefix(path, "/") && !strings.ContainsAny(path, "\n\x00") && !strings.HasSuffix(path, " ")
}
