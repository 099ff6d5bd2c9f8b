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

// Watched is a node that is asked the same again and again. A shell on it tells
// whether anything changed, and while nothing did the earlier answer holds: no
// process is started there, and nothing is logged. What changed, or what the
// shell cannot tell, is read as on any node.
type Watched struct {
	Node
	watcher *watcher
	// What the shell of this life knows; who has the watcher's turn may touch it.
	life  int
	files map[string]*watchedFile
	logs  map[string]*watchedLog
}

// Watch has a node watched if only commands lead there: on this machine the
// kernel answers without a process. Close ends the watching.
func Watch(node Node) Node {
	var begin func(context.Context) (io.ReadWriteCloser, error)
	switch n := node.(type) {
	case *SSH:
		begin = n.watch
	case *Wrapper:
		begin = n.watch
	case *Pod:
		begin = n.watch
	default:
		return node
	}
	return &Watched{Node: node, watcher: newWatcher(begin), files: map[string]*watchedFile{}, logs: map[string]*watchedLog{}}
}

// Close ends the shell on the node.
func (w *Watched) Close() error { return w.watcher.close() }

// Follow is that of the node itself.
func (w *Watched) Follow(ctx context.Context, argv []string) (io.ReadCloser, error) {
	return w.Node.(interface {
		Follow(context.Context, []string) (io.ReadCloser, error)
	}).Follow(ctx, argv)
}

// shellSession is a shell that is spoken with.
type shellSession struct {
	io.ReadCloser
	io.Writer
}

// watch holds a session, which it gives up before any log command does.
func (s *SSH) watch(ctx context.Context) (io.ReadWriteCloser, error) {
	in, to := io.Pipe()
	from, err := s.follow(ctx, watchScript, []string{"sh"}, sshlink.Command{Input: in, Yields: true})
	if err != nil {
		return nil, err
	}
	return shellSession{from, to}, nil
}

// watch needs a prefix that passes standard input on, as files do.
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

// watchedFile is a small file, or one that is not there.
type watchedFile struct {
	number  int
	changes int // how often the shell saw another content
	read    *readFile
}

// readFile is what a read brought that began at that count of changes.
type readFile struct {
	data []byte
	err  error // nil or fs.ErrNotExist
}

const maxWatched = 64 // small files of one node

// ReadFile is that of Node.
func (w *Watched) ReadFile(ctx context.Context, path string) ([]byte, error) {
	if pod := KubeOf(w); pod != nil && pod.Keeps(path) { // the shell would see the generated file
		return w.Node.ReadFile(ctx, path)
	}
	f, seen, held := w.fileNow(ctx, path)
	if held != nil {
		return bytes.Clone(held.data), held.err
	}
	data, err := w.Node.ReadFile(ctx, path)
	if f != nil && (err == nil || errors.Is(err, fs.ErrNotExist)) && w.watcher.take(ctx) == nil {
		if f.changes == seen {
			f.read = &readFile{bytes.Clone(data), err}
		}
		w.watcher.giveBack()
	}
	return data, err
}

// fileNow asks whether the file is as it was; held is then what was read. The
// file is nil where the shell cannot tell.
func (w *Watched) fileNow(ctx context.Context, path string) (f *watchedFile, seen int, held *readFile) {
	if !askable(path) || w.watcher.take(ctx) != nil {
		return nil, 0, nil
	}
	defer w.watcher.giveBack()
	if !w.sameProcess(ctx) {
		return nil, 0, nil
	}
	f = w.files[path]
	if f == nil {
		if len(w.files) >= maxWatched {
			return nil, 0, nil
		}
		f = &watchedFile{number: len(w.files)}
		w.files[path] = f
	}
	r := w.watcher.ask(ctx, "file %d %s", f.number, path)
	if r.err != nil {
		return nil, 0, nil
	}
	if r.word != "same" {
		f.changes++
		f.read = nil
	}
	return f, f.changes, f.read
}

// sameProcess forgets what an earlier shell knew. False: there is none.
func (w *Watched) sameProcess(ctx context.Context) bool {
	if !w.watcher.ready(ctx) {
		return false
	}
	if w.life != w.watcher.life {
		w.life = w.watcher.life
		clear(w.files)
		for _, l := range w.logs {
			l.number = 0
		}
	}
	return true
}

// askable is a path that a question can hold.
func askable(path string) bool {
	return strings.HasPrefix(path, "/") && !strings.ContainsAny(path, "\n\x00") && !strings.HasSuffix(path, " ")
}
