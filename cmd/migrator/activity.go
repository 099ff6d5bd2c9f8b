package main

import (
	"fmt"
	"io"
	"sync"
	"time"
)

const (
	redrawEvery = 200 * time.Millisecond
	logEvery    = 10 * time.Second
	// quietFor is how long a request to the service may take without a progress line.
	quietFor = 2 * time.Second
	// leastCounted is the size below which a count and its estimate are only noise.
	leastCounted = 1000
)

// activity reports a long operation on stderr. A terminal gets one line that is redrawn
// and then erased. Anything else gets a line now and then, and only for large counts.
type activity struct {
	out   io.Writer
	what  string
	begun time.Time
	quiet time.Duration
	stop  func() // safe to call more than once

	mu    sync.Mutex
	count string
}

func startActivity(out io.Writer, what string) *activity { return startActivityAfter(out, what, 0) }

// startActivityAfter shows nothing for an operation that ends within the quiet time.
func startActivityAfter(out io.Writer, what string, quiet time.Duration) *activity {
	every := logEvery
	if canRedraw(out) {
		every = redrawEvery
	}
	ticker := time.NewTicker(every)
	a := &activity{out: out, what: what, begun: time.Now(), quiet: quiet}
	quit := make(chan struct{})
	var drawing sync.WaitGroup
	drawing.Go(func() { a.draw(ticker.C, quit, canRedraw(out)) })
	a.stop = sync.OnceFunc(func() {
		ticker.Stop()
		close(quit)
		drawing.Wait()
	})
	return a
}

func (a *activity) draw(ticks <-chan time.Time, quit <-chan struct{}, redraw bool) {
	const erase = "\r\x1b[K"
	drawn := false
	for {
		select {
		case <-quit:
			if drawn {
				fmt.Fprint(a.out, erase)
			}
			return
		case now := <-ticks:
			a.mu.Lock()
			count := a.count
			a.mu.Unlock()
			line := fmt.Sprintf("%s (%s)%s", a.what, now.Sub(a.begun).Round(time.Second), count)
			if redraw && now.Sub(a.begun) >= a.quiet {
				fmt.Fprint(a.out, erase+line)
				drawn = true
			} else if !redraw && count != "" {
				fmt.Fprintln(a.out, line)
			}
		}
	}
}

// counter returns the callback through which the operation reports its progress.
func (a *activity) counter(unit string) func(done, total int) {
	return func(done, total int) {
		if total < leastCounted {
			return
		}
		text := fmt.Sprintf(": %d of %d %s", done, total, unit)
		if done > 0 && total > done {
			left := time.Duration(float64(time.Since(a.begun)) / float64(done) * float64(total-done))
			text += fmt.Sprintf(", about %s left", max(time.Second, left.Round(time.Second)))
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		a.count = text
	}
}
