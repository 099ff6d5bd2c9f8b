package noderead

import (
	"bytes"
	"context"
	"io"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config/secrets"
)

// Bounds of what waits for the next poll.
const (
	maxPrinted = 64 << 10 // bytes of one line
	maxWaiting = 2000     // events
	maxBytes   = 1 << 20  // of their texts and fields
)

// printed takes in what a command prints, as fast as it comes, and keeps the
// events of it.
type printed struct {
	name  string // of the output, for messages
	from  io.ReadCloser
	began time.Time
	over  chan struct{} // closed after the last line
	err   error         // how the command ended; read after over

	mu     sync.Mutex
	some   bool      // something came
	last   time.Time // when
	lines  lineReader
	events []Event
	bytes  int
	flood  bool // events were dropped
}

// read starts a goroutine that ends with the command; close waits for it.
func read(ctx context.Context, from io.ReadCloser, name string, journal bool) *printed {
	p := &printed{name: name, from: from, began: time.Now(), over: make(chan struct{})}
	p.lines.file, p.lines.old = name, journal
	go func() {
		defer panics.Contain(ctx)
		defer close(p.over)
		piece := make([]byte, 32<<10)
		for {
			n, err := from.Read(piece)
			p.add(piece[:n])
			if err != nil {
				p.err = err
				return
			}
		}
	}()
	return p
}

func (p *printed) add(piece []byte) {
	if len(piece) == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.some, p.last = true, time.Now()
	before := len(p.events)
	p.events = p.lines.read(p.events, piece)
	for _, e := range p.events[before:] {
		p.bytes += e.size()
	}
	if len(p.events) > maxWaiting || p.bytes > maxBytes {
		p.keepFatal()
	}
}

// keepFatal makes room: of a flood only bad news is kept, and of that the newest.
func (p *printed) keepFatal() {
	var kept []Event
	for _, e := range p.events {
		if e.explained() {
			kept = append(kept, e)
		}
	}
	p.events, p.bytes, p.flood = kept[max(0, len(kept)-maxNotes):], 0, true
	for _, e := range p.events {
		p.bytes += e.size()
	}
}

func (e Event) size() int {
	n := len(e.Text)
	for k, v := range e.Fields {
		n += len(k) + len(v)
	}
	return n
}

// take brings what waits.
func (p *printed) take() Polled {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := Polled{Events: p.events}
	if p.lines.cut {
		out.Gaps = []string{p.name}
	}
	if p.flood {
		out.Lost = "it prints more between two polls than migrator can buffer"
	}
	p.events, p.bytes, p.flood, p.lines.cut = nil, 0, false, false
	return out
}

// forget drops what came, the beginning of a line included.
func (p *printed) forget() {
	p.take()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lines.skipRest()
}

// quietIn is for how long from now nothing may come until all has come that was
// said before; 0 or less: it has.
func (p *printed) quietIn(now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.some {
		return p.began.Add(listens).Sub(now)
	}
	return p.last.Add(quiet).Sub(now)
}

// rest waits until the command follows and is quiet, but for a busy one no longer
// than it must. It returns at once when the command ends.
func (p *printed) rest(ctx context.Context) error {
	enough := time.NewTimer(max(busyLimit, time.Until(p.began.Add(listens))))
	defer enough.Stop()
	for {
		wait := p.quietIn(time.Now())
		if wait <= 0 {
			return nil
		}
		still := time.NewTimer(min(wait, quiet/5)) // something may come meanwhile
		select {
		case <-still.C:
		case <-p.over:
			still.Stop()
			return nil
		case <-enough.C:
			still.Stop()
			return nil
		case <-ctx.Done():
			still.Stop()
			return ctx.Err()
		}
	}
}

func (p *printed) ended() bool {
	select {
	case <-p.over:
		return true
	default:
		return false
	}
}

func (p *printed) close() error {
	err := p.from.Close()
	if err == nil {
		<-p.over
	}
	return err
}

// lineReader makes events of text that comes in pieces. A line longer than
// maxPrinted is read only in part.
type lineReader struct {
	file  string
	parse parser
	begun []byte // of a line
	skip  bool   // to the end of the line
	cut   bool   // a line was too long
	// old: the first line counts for nothing. Before the first new line journalctl -n 0
	// prints the newest old one (systemd 219 to 249), which may be a node's last words.
	old bool
}

func (l *lineReader) read(events []Event, piece []byte) []Event {
	for len(piece) > 0 {
		part, rest, whole := bytes.Cut(piece, []byte("\n"))
		piece = rest
		if room := maxPrinted - len(l.begun); !l.skip && len(part) > room {
			events = l.parse.line(events, append(l.begun, part[:room]...), l.file)
			l.begun, l.skip, l.cut = nil, true, true
		}
		if !l.skip {
			l.begun = append(l.begun, part...)
		}
		if !whole {
			return events
		}
		header := bytes.HasPrefix(l.begun, []byte("-- ")) // "-- Logs begin at ..."
		if !l.skip && !l.old {
			events = l.parse.line(events, l.begun, l.file)
		}
		l.old = l.old && header
		l.begun, l.skip = l.begun[:0], false
	}
	return events
}

// skipRest forgets the line that is begun.
func (l *lineReader) skipRest() {
	l.skip = l.skip || len(l.begun) > 0
	l.begun, l.parse = nil, parser{}
}

// parser makes events of whole lines. A fatal line mostly says only that it is
// one ("Exiting Kafka due to fatal exception during startup."): the exception's
// own line, if it is there, is put beside it.
type parser struct{ explained bool } // the line before

func (p *parser) line(events []Event, line []byte, file string) []Event {
	if p.explained && len(events) > 0 {
		if text := clean(line); exception.MatchString(text) {
			last := &events[len(events)-1]
			last.Text = sanitize.Truncate(last.Text+" "+secrets.Redact(text), maxText)
		}
	}
	e, ok := Parse(line)
	p.explained = ok && e.explained()
	if ok && !e.repeats(events) && !mergeLoading(events, e) {
		e.File = file
		events = append(events, e)
	}
	return events
}
