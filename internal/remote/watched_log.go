package remote

import (
	"bytes"
	"context"
	"fmt"
	"time"
)

// watchedLog is a log that a shell on the node has open.
type watchedLog struct {
	number int       // its descriptor there; 0: none
	read   Cursor    // up to where the log was read without the shell
	since  []byte    // the lines that the shell brought after that
	next   Cursor    // what the caller was given: the place after them
	deaf   time.Time // until then the shell is not asked to open it again
}

const (
	// A shell has descriptors of one digit, of which 0 to 2 are taken.
	firstLog, lastLog = 3, 9
	// maxSince bounds what is believed before the log itself is read again.
	maxSince = 256 << 10
)

// Tail is that of Node.
func (w *Watched) Tail(ctx context.Context, path string, from Cursor) (Tailed, error) {
	read, since, t, heard := w.heard(ctx, path, from)
	if heard {
		return t, nil
	}
	t, err := w.Node.Tail(ctx, path, read)
	if err != nil {
		return Tailed{Next: from}, err
	}
	if rest, ok := bytes.CutPrefix(t.Data, since); ok {
		t.Data = rest
	} else if !t.Lost {
		t.Truncated = true // what the shell brought is not there: some lines may come twice
	}
	if !t.More && !t.Missing && !t.Next.MidLine && t.Next.Inode != 0 {
		w.listen(ctx, path, t.Next)
	}
	return t, nil
}

// heard are the lines that the shell brings, if the log is still the same one.
// Else it has to be read from a place on, and what was told of it since is left out.
func (w *Watched) heard(ctx context.Context, path string, from Cursor) (read Cursor, since []byte, t Tailed, ok bool) {
	if !askable(path) || w.watcher.take(ctx) != nil {
		return from, nil, t, false
	}
	defer w.watcher.giveBack()
	l := w.logs[path]
	if l == nil || from.FromEnd || from != l.next {
		return from, nil, t, false
	}
	if !w.sameProcess(ctx) || l.number == 0 || len(l.since) > maxSince {
		return l.read, l.since, t, false
	}
	r := w.watcher.ask(ctx, "more %d %s", l.number, path)
	if r.err != nil || r.word != "same" {
		return l.read, l.since, t, false
	}
	if len(r.data) > 0 {
		l.since = append(l.since, r.data...)
		l.next.Offset = l.read.Offset + int64(len(l.since))
		l.next.Mark = "" // that of fewer bytes than a mark is of would be another one
		if len(l.since) >= markBytes {
			l.next.Mark = mark(l.since)
		}
	}
	return l.read, nil, Tailed{Data: r.data, Next: l.next}, true
}

// listen opens the log in the shell at the place up to which it was read. The
// path may lead to another file by now, which its identity tells.
func (w *Watched) listen(ctx context.Context, path string, at Cursor) {
	if !askable(path) || w.watcher.take(ctx) != nil {
		return
	}
	defer w.watcher.giveBack()
	l := w.logs[path]
	if l == nil {
		l = &watchedLog{}
		w.logs[path] = l
	}
	number := l.number
	*l = watchedLog{read: at, next: at, deaf: l.deaf}
	if !w.sameProcess(ctx) || time.Now().Before(l.deaf) {
		return
	}
	if number == 0 {
		number = w.unused()
	}
	r := w.watcher.ask(ctx, "open %d %d %s", number, at.Offset, path)
	if r.err != nil {
		return
	}
	var device, inode uint64
	var size int64
	if _, err := fmt.Sscanf(string(r.data), "%d %d %d\n", &device, &inode, &size); err != nil || r.word != "same" {
		l.deaf = time.Now().Add(longRest) // each attempt costs two processes
		return
	}
	if device == at.Device && inode == at.Inode && size >= at.Offset {
		l.number = number
	}
}

// unused is a free descriptor, or the last one: whose log that was is read from
// then on without the shell.
func (w *Watched) unused() int {
	for n := firstLog; ; n++ {
		other := w.of(n)
		if other != nil && n < lastLog {
			continue
		}
		if other != nil {
			other.number = 0
		}
		return n
	}
}

func (w *Watched) of(number int) *watchedLog {
	for _, l := range w.logs {
		if l.number == number {
			return l
		}
	}
	return nil
}
