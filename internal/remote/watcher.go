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
	// answerLimit is how long a watcher may take to begin, and for an answer; who
	// hears nothing looks for himself.
	answerLimit = 2 * time.Second
	beginLimit  = 3 * time.Second
	// A watcher that ended is not begun again at each question.
	firstRest = 5 * time.Second
	longRest  = 5 * time.Minute
	maxLine   = 128 << 10 // bytes of one line of an answer
	maxAnswer = 512 << 10
)

// watcher is a shell on a node that tells what changed there: see watchScript.
// Its fields belong to who has the turn.
type watcher struct {
	turn  chan struct{}
	begin func(context.Context) (io.ReadWriteCloser, error)

	shell io.ReadWriteCloser // nil while there is none
	from  *bufio.Reader
	life  int // counts the shells: what one remembers the next does not know
	rest  time.Duration
	next  time.Time // none is begun before
	over  bool
}

func newWatcher(begin func(context.Context) (io.ReadWriteCloser, error)) *watcher {
	return &watcher{turn: make(chan struct{}, 1), begin: begin}
}

func (w *watcher) take(ctx context.Context) error {
	select {
	case w.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (w *watcher) giveBack() { <-w.turn }

// ready begins a shell if there is none and may be one.
func (w *watcher) ready(ctx context.Context) bool {
	if w.shell != nil {
		return true
	}
	if w.over || time.Now().Before(w.next) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, beginLimit)
	defer cancel()
	shell, err := w.begin(ctx)
	if err != nil {
		w.pause()
		return false
	}
	w.shell, w.from = shell, bufio.NewReaderSize(shell, maxLine)
	w.life++
	return true
}

func (w *watcher) pause() {
	w.rest = min(max(firstRest, 2*w.rest), longRest)
	w.next = time.Now().Add(w.rest)
}

// reply is the answer to one question.
type reply struct {
	data []byte // lines
	word string
	err  error
}

// ask puts one question. After an error the shell is given up: a late answer
// would pass for that to the next question.
func (w *watcher) ask(ctx context.Context, format string, args ...any) reply {
	if !w.ready(ctx) {
		return reply{err: errUnwatched}
	}
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	answered := make(chan reply, 1)
	shell, from := w.shell, w.from
	go func() { answered <- exchange(shell, from, fmt.Sprintf(format, args...)) }()
	var r reply
	select {
	case r = <-answered:
	case <-ctx.Done():
		r.err = ctx.Err()
	}
	if r.err != nil {
		w.shell, w.from = nil, nil
		w.pause()
		go shell.Close() // on a link that hangs this takes seconds
		return r
	}
	w.rest = 0
	return r
}

var errUnwatched = errors.New("no watcher is running on the node")

func exchange(to io.Writer, from *bufio.Reader, question string) reply {
	if _, err := io.WriteString(to, question+"\n"); err != nil {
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
			r.word = string(bytes.TrimSuffix(line, []byte("\n")))
			return r
		}
		if len(r.data)+len(data) > maxAnswer {
			return reply{err: ErrTooLarge}
		}
		r.data = append(r.data, data...)
	}
}

// close ends the shell, and none begins any more.
func (w *watcher) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), answerLimit+beginLimit)
	defer cancel()
	if err := w.take(ctx); err != nil {
		return fmt.Errorf("stop the watcher: %w", err)
	}
	defer w.giveBack()
	w.over = true
	if w.shell == nil {
		return nil
	}
	shell := w.shell
	w.shell, w.from = nil, nil
	return shell.Close()
}
