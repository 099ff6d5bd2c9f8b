package remote

import (
	"bytes"
	"context"
	"fmt"
	"time"
)

// watchedLog is a log that a shell on the node has open.
type watchedLog struct {
	fd       int       // file descriptor in the shell; 0 if not open
	read     Cursor    // end of the last direct read
	streamed []byte    // the lines that the shell has returned since that read
	next     Cursor    // the cursor after those lines, as returned to the caller
	retryAt  time.Time // earliest time for the next attempt to open the log
}

const (
	// Shells support single-digit file descriptors, and 0 to 2 are reserved.
	firstLogFD, lastLogFD = 3, 9
	// maxStreamed limits the bytes accepted from the shell before the log is read directly again.
	maxStreamed = 256 << 10
)

// Tail implements Node.
func (w *Watched) Tail(ctx context.Context, path string, from Cursor) (Tailed, error) {
	read, streamed, t, served := w.tailFromShell(ctx, path, from)
	if served {
		return t, nil
	}
	t, err := w.Node.Tail(ctx, path, read)
	if err != nil {
		return Tailed{Next: from}, err
	}
	if rest, ok := bytes.CutPrefix(t.Data, streamed); ok {
		t.Data = rest
	} else if !t.Lost {
		t.Truncated = true // the file does not match the shell's output, so lines may be repeated
	}
	if !t.More && !t.Missing && !t.Next.MidLine && t.Next.Inode != 0 {
		w.openInShell(ctx, path, t.Next)
	}
	return t, nil
}

// tailFromShell returns new lines from the shell if the log is still the same file. Otherwise ok is
// false, and the caller must read directly from read and skip streamed, which was already returned.
func (w *Watched) tailFromShell(ctx context.Context, path string, from Cursor) (read Cursor, streamed []byte, t Tailed, ok bool) {
	if !isWatchable(path) || w.watcher.lock(ctx) != nil {
		return from, nil, t, false
	}
	defer w.watcher.unlock()
	l := w.logs[path]
	if l == nil || from.FromEnd || from != l.next {
		return from, nil, t, false
	}
	if !w.syncShell(ctx) || l.fd == 0 || len(l.streamed) > maxStreamed {
		return l.read, l.streamed, t, false
	}
	r := w.watcher.query(ctx, "more %d %s", l.fd, path)
	if r.err != nil || r.status != "same" {
		return l.read, l.streamed, t, false
	}
	if len(r.data) > 0 {
		l.streamed = append(l.streamed, r.data...)
		l.next.Offset = l.read.Offset + int64(len(l.streamed))
		l.next.Mark = "" // a hash of fewer than markBytes bytes would not match
		if len(l.streamed) >= markBytes {
			l.next.Mark = mark(l.streamed)
		}
	}
	return l.read, nil, Tailed{Data: r.data, Next: l.next}, true
}

// openInShell opens the log in the shell at the cursor. It compares device and inode, because the
// path may now refer to another file.
func (w *Watched) openInShell(ctx context.Context, path string, at Cursor) {
	if !isWatchable(path) || w.watcher.lock(ctx) != nil {
		return
	}
	defer w.watcher.unlock()
	l := w.logs[path]
	if l == nil {
		l = &watchedLog{}
		w.logs[path] = l
	}
	fd := l.fd
	*l = watchedLog{read: at, next: at, retryAt: l.retryAt}
	if !w.syncShell(ctx) || time.Now().Before(l.retryAt) {
		return
	}
	if fd == 0 {
		fd = w.allocateFD()
	}
	r := w.watcher.query(ctx, "open %d %d %s", fd, at.Offset, path)
	if r.err != nil {
		return
	}
	var device, inode uint64
	var size int64
	if _, err := fmt.Sscanf(string(r.data), "%d %d %d\n", &device, &inode, &size); err != nil || r.status != "same" {
		l.retryAt = time.Now().Add(maxWatcherBackoff) // each attempt costs two processes
		return
	}
	if device == at.Device && inode == at.Inode && size >= at.Offset {
		l.fd = fd
	}
}

// allocateFD returns a free file descriptor. If there is none, it reuses the last one, whose log
// falls back to direct reads.
func (w *Watched) allocateFD() int {
	for n := firstLogFD; ; n++ {
		other := w.logByFD(n)
		if other != nil && n < lastLogFD {
			continue
		}
		if other != nil {
			other.fd = 0
		}
		return n
	}
}

func (w *Watched) logByFD(fd int) *watchedLog {
	for _, l := range w.logs {
		if l.fd == fd {
			return l
		}
	}
	return nil
}
