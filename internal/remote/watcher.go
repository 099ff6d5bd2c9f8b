package remote

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"
)

const (
	// These timeouts bound a query and the start of the shell. After a timeout, the caller reads
	// from the node directly.
	watcherReplyTimeout = 2 * time.Second
	watcherStartTimeout = 3 * time.Second
	// A failed shell is restarted with exponential backoff.
	minWatcherBackoff = 5 * time.Second
	maxWatcherBackoff = 5 * time.Minute
	maxLine           = 128 << 10 // bytes per line of a reply
	maxReply          = 512 << 10
)

// watcher manages a shell that reports changes on a node; see watchScript. Callers must hold the
// lock to access its fields.
type watcher struct {
	sem   chan struct{}
	start func(context.Context) (io.ReadWriteCloser, error)

	shell      io.ReadWriteCloser // nil if no shell is running
	from       *bufio.Reader
	generation int // incremented for each new shell, which starts with no state
	backoff    time.Duration
	retryAt    time.Time // end of the backoff
	closed     bool
}

func newWatcher(start func(context.Context) (io.ReadWriteCloser, error)) *watcher {
	return &watcher{sem: make(chan struct{}, 1), start: start}
}

func (w *watcher) lock(ctx context.Context) error {
	select {
	case w.sem <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *watcher) unlock() { <-w.sem }

// ensureShell starts a shell if needed, unless the watcher is closed or backing off. It reports
// whether a shell is running.
func (w *watcher) ensureShell(ctx context.Context) bool {
	if w.shell != nil {
		return true
	}
	if w.closed || time.Now().Before(w.retryAt) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, watcherStartTimeout)
	defer cancel()
	shell, err := w.start(ctx)
	if err != nil {
		w.increaseBackoff()
		return false
	}
	w.shell, w.from = shell, bufio.NewReaderSize(shell, maxLine)
	w.generation++
	return true
}

func (w *watcher) increaseBackoff() {
	w.backoff = min(max(minWatcherBackoff, 2*w.backoff), maxWatcherBackoff)
	w.retryAt = time.Now().Add(w.backoff)
}

// reply is the response to one query.
type reply struct {
	data   []byte // lines
	status string
	err    error
}

// query sends one request to the shell. It closes the shell after an error, because a late reply
// would be mistaken for the reply to the next request.
func (w *watcher) query(ctx context.Context, format string, args ...any) reply {
	if !w.ensureShell(ctx) {
		return reply{err: errUnwatched}
	}
	ctx, cancel := context.WithTimeout(ctx, watcherReplyTimeout)
	defer cancel()
	replies := make(chan reply, 1)
	shell, from := w.shell, w.from
	go func() { replies <- exchange(shell, from, fmt.Sprintf(format, args...)) }()
	var r reply
	select {
	case r = <-replies:
	case <-ctx.Done():
		r.err = ctx.Err()
	}
	if r.err != nil {
		w.shell, w.from = nil, nil
		w.increaseBackoff()
		go func() { _ = shell.Close() }() // takes seconds on a hung connection
		return r
	}
	w.backoff = 0
	return r
}

var errUnwatched = errors.New("no watcher is running on the node")

func exchange(to io.Writer, from *bufio.Reader, request string) reply {
	if _, err := io.WriteString(to, request+"\n"); err != nil {
		return reply{err: err}
	}
	var r reply
	for {
		line, err := from.ReadSlice('\n')
		if err != nil {
			return reply{err: err}
		}
		data, more := bytes.CutPrefix(line, []byte("="))
		if !more {
			r.status = string(bytes.TrimSuffix(line, []byte("\n")))
			return r
		}
		if len(r.data)+len(data) > maxReply {
			return reply{err: tooLarge(maxReply)}
		}
		r.data = append(r.data, data...)
	}
}

// close stops the shell and prevents restarts.
func (w *watcher) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), watcherReplyTimeout+watcherStartTimeout)
	defer cancel()
	if err := w.lock(ctx); err != nil {
		return fmt.Errorf("stop the watcher: %w", err)
	}
	defer w.unlock()
	w.closed = true
	if w.shell == nil {
		return nil
	}
	shell := w.shell
	w.shell, w.from = nil, nil
	return shell.Close()
}
