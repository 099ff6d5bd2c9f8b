package noderead

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/remote"

	"github.com/google/go-cmp/cmp"
)

var follows = []string{"tail", "-n", "0", "-F", "server.log"}

// says is a node whose log command is played by a test.
type says struct {
	starts int
	first  string        // what the command prints at once
	ends   error         // how it ends right after that; nil: it follows
	goesOn time.Duration // it prints that again ten times a second for so long
	fails  error         // why it does not begin
	out    *io.PipeWriter
	open   int // commands that run
}

func (s *says) Follow(context.Context, []string) (io.ReadCloser, error) {
	if s.fails != nil {
		s.starts++
		return nil, s.fails
	}
	r, w := io.Pipe()
	s.starts, s.out = s.starts+1, w
	s.open++
	go func(first string, ends error, goesOn time.Duration) {
		for begun := time.Now(); ; time.Sleep(100 * time.Millisecond) {
			_, _ = io.WriteString(w, first)
			if time.Since(begun) >= goesOn {
				break
			}
		}
		if ends != nil {
			_ = w.CloseWithError(ends)
		}
	}(s.first, s.ends, s.goesOn)
	return closes{r, s}, nil
}

type closes struct {
	*io.PipeReader
	s *says
}

func (c closes) Close() error { c.s.open--; return c.PipeReader.Close() }

func (s *says) print(text string) {
	_, _ = io.WriteString(s.out, text)
	synctest.Wait()
}

func (s *says) end(text string) {
	_ = s.out.CloseWithError(errors.New(text))
	synctest.Wait()
}

// commanded follows from a mark on.
func commanded(t *testing.T, s *says) *Commanded {
	t.Helper()
	c := newCommanded(s, follows)
	mark(t, c)
	return c
}

func mark(t *testing.T, c *Commanded) time.Duration {
	t.Helper()
	begun := time.Now()
	if _, err := c.AtEnd(t.Context()); err != nil {
		t.Fatal(err)
	}
	return time.Since(begun)
}

func poll(t *testing.T, c *Commanded) (kinds []Kind, p Polled) {
	t.Helper()
	synctest.Wait()
	p, err := c.Poll(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range p.Events {
		kinds = append(kinds, e.Kind)
	}
	return kinds, p
}

func wants(t *testing.T, c *Commanded, lost string, want ...Kind) {
	t.Helper()
	got, p := poll(t, c)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("events (-want +got):\n%s", diff)
	}
	if (p.Lost == "") != (lost == "") || !strings.Contains(p.Lost, lost) {
		t.Errorf("lost %q, want %q", p.Lost, lost)
	}
}

func story(t *testing.T, tell func(*testing.T)) {
	t.Helper()
	synctest.Test(t, tell)
}

func TestWhatACommandPrintedBeforeAMarkIsForgotten(t *testing.T) {
	for name, tt := range map[string]struct {
		first  string
		goesOn time.Duration
		within time.Duration
	}{
		"some lines":             {strings.Repeat(ordinaryLine, 9) + startedLine, 0, time.Second},
		"nothing":                {"", 0, 2500 * time.Millisecond},
		"half a line":            {startedLine[:20], 0, time.Second},
		"more than fits at once": {strings.Repeat(oomLine, 5000) + startedLine, 0, time.Second},
		"a busy node's log":      {startedLine[:20], 2 * time.Second, 2500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			story(t, func(t *testing.T) {
				s := &says{first: tt.first, goesOn: tt.goesOn}
				c := newCommanded(s, follows)
				if took := mark(t, c); took > tt.within {
					t.Errorf("the mark took %s", took)
				}
				wants(t, c, "")
				s.print(startedLine[20:]) // the rest of a line that was begun before
				s.print(stoppedLine)
				wants(t, c, "", ShutDown)
				if took := mark(t, c); took > 600*time.Millisecond {
					t.Errorf("the second mark took %s", took)
				}
				s.print(startedLine)
				wants(t, c, "", StartedZK)
				if s.starts != 1 {
					t.Errorf("started %d times", s.starts)
				}
				closeAll(t, c, s)
			})
		})
	}
}

// closeAll sees that nothing runs on.
func closeAll(t *testing.T, c *Commanded, s *says) {
	t.Helper()
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if s.open != 0 {
		t.Errorf("%d commands still run", s.open)
	}
}

// journalctl -f printed its ten old lines after three seconds, and tail -f over a
// slow file system paused between two of them: an old "started" proved a restart.
func TestOldLinesNeverCountAsNew(t *testing.T) {
	for text, old := range map[string]bool{
		"journalctl -u kafka -f":                             true,
		"journalctl -u kafka -f -n 10":                       true,
		"tail -n +0 -F server.log":                           true,
		"kubectl logs -f kafka-0 --tail=05":                  true,
		"journalctl -u kafka -f -n 0":                        false,
		"journalctl -fn0 -u kafka":                           false,
		"journalctl --follow --lines=0":                      false,
		"kubectl logs -f kafka-0 --tail=0":                   false,
		"docker logs --tail 0 -f kafka":                      false,
		"sh -c exec tail -q -n 0 -F /logs/*.log 2>/dev/null": false,
	} {
		t.Run(text, func(t *testing.T) {
			story(t, func(t *testing.T) {
				s := &says{}
				c := newCommanded(s, strings.Split(text, " "))
				if took := mark(t, c); old && took > 0 {
					t.Errorf("the mark took %s", took)
				}
				if !old {
					wants(t, c, "")
					closeAll(t, c, s)
					return
				}
				wants(t, c, "make it start at the end")
				if s.starts != 0 {
					t.Error("it was started, though nothing that it says can count")
				}
			})
		})
	}
}

// systemd 219 to 249: a broker that died was started again, and its last words
// held the step once more.
func TestTheOldLineThatJournalctlPrintsBeforeTheFirstNewOne(t *testing.T) {
	story(t, func(t *testing.T) {
		s := &says{first: "-- Logs begin at Thu 2026-11-05 10:00:00 UTC. --\n"}
		c := newCommanded(s, []string{"journalctl", "-f", "-n", "0"})
		mark(t, c)
		s.print(oomLine + startedLine)
		wants(t, c, "", StartedZK)
		closeAll(t, c, s)
	})
}

func TestACommandThatEndsLosesLines(t *testing.T) {
	story(t, func(t *testing.T) {
		s := &says{first: startedLine}
		c := commanded(t, s)
		time.Sleep(time.Minute)
		s.print(stoppedLine)
		s.end("the connection was lost")
		wants(t, c, "the connection was lost", ShutDown) // and what came before it
		s.first = ""
		wants(t, c, "the connection was lost")
		s.print(oomLine) // bad news counts
		wants(t, c, "the connection was lost", OutOfMemory)
		if s.starts != 2 {
			t.Errorf("started %d times, want twice", s.starts)
		}
		mark(t, c)
		s.print(startedLine)
		wants(t, c, "", StartedZK)
		closeAll(t, c, s)
	})
}

func TestACommandThatCannotFollow(t *testing.T) {
	for name, s := range map[string]*says{
		"ends at once":   {first: ordinaryLine, ends: errors.New("journalctl exited 1: insufficient permissions")},
		"does not begin": {fails: errors.New("start journalctl: insufficient permissions")},
	} {
		t.Run(name, func(t *testing.T) {
			story(t, func(t *testing.T) {
				c := newCommanded(s, follows)
				for range 8 { // a step that waits for it asks at each turn
					if _, err := c.AtEnd(t.Context()); err == nil || !strings.Contains(err.Error(), "insufficient permissions") {
						t.Errorf("mark: error %v", err)
					}
					time.Sleep(250 * time.Millisecond)
				}
				if s.starts != 1 {
					t.Errorf("started %d times in two seconds", s.starts)
				}
				for range 240 { // polls of a minute
					time.Sleep(250 * time.Millisecond)
					wants(t, c, "insufficient permissions")
				}
				if s.starts > 6 {
					t.Errorf("started %d times in a minute", s.starts)
				}
				s.fails, s.ends = nil, nil // now it may
				mark(t, c)
				s.print(startedLine)
				wants(t, c, "", StartedZK)
				if err := c.Close(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

func TestAfterARestartOfTheServiceSilenceProvesNothing(t *testing.T) {
	story(t, func(t *testing.T) {
		s := &says{}
		c := newCommanded(s, follows) // no mark: that was another process's
		wants(t, c, "so earlier lines are unknown")
		s.print(oomLine)
		wants(t, c, "so earlier lines are unknown", OutOfMemory)
		closeAll(t, c, s)
	})
}

func TestAFloodIsBoundedAndKeepsBadNews(t *testing.T) {
	story(t, func(t *testing.T) {
		s := &says{}
		c := commanded(t, s)
		s.print(oomLine)
		for range 10 {
			s.print(strings.Repeat(startedLine, 500))
		}
		got, p := poll(t, c)
		if len(got) > maxWaiting || got[0] != OutOfMemory || !strings.Contains(p.Lost, "more between two") {
			t.Errorf("%d events, the first %v, lost %q", len(got), got[:1], p.Lost)
		}
		wants(t, c, "more between two") // until the next mark
		mark(t, c)
		wants(t, c, "")
		closeAll(t, c, s)
	})
}

func TestALineWithoutEndIsCutAndCounted(t *testing.T) {
	story(t, func(t *testing.T) {
		s := &says{}
		c := commanded(t, s)
		for range 100 {
			s.print(strings.Repeat("x", 100_000))
		}
		if c.now.lines.begun != nil {
			t.Errorf("%d bytes are kept of a line that is skipped", len(c.now.lines.begun))
		}
		s.print(strings.TrimSuffix(startedLine, "\n") + "\n" + stoppedLine) // the first is the line's own end
		_, p := poll(t, c)
		if diff := cmp.Diff([]string{"the output of tail"}, p.Gaps); diff != "" || p.Lost != "" {
			t.Errorf("gaps (-want +got):\n%s, lost %q", diff, p.Lost)
		}
		if len(p.Events) != 1 || p.Events[0].Kind != ShutDown {
			t.Errorf("events %+v, want the line after it", p.Events)
		}
		closeAll(t, c, s)
	})
}

func TestAFatalLineAndItsExceptionMayComeInPieces(t *testing.T) {
	const fatal, cause = stamp + "Exiting Kafka due to fatal exception during startup. (kafka.Kafka$)\n", "org.apache.kafka.common.KafkaException: port taken\n"
	story(t, func(t *testing.T) {
		s := &says{}
		c := commanded(t, s)
		for _, piece := range strings.SplitAfter(fatal+cause, " ") {
			s.print(piece)
		}
		_, p := poll(t, c)
		if len(p.Events) != 1 || !strings.Contains(p.Events[0].Text, "port taken") {
			t.Errorf("events %+v", p.Events)
		}
		closeAll(t, c, s)
	})
}

// `docker logs -f` exits with code 0 at once if the container is stopped.
func TestCommanded_AStoppedContainerDoesNotHoldItsStep(t *testing.T) {
	for exit, fails := range map[string]bool{"0": false, "1": true} {
		c, err := NewCommanded(remote.NewLocal(), []string{"sh", "-c", "exit " + exit, "--tail=0"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.AtEnd(t.Context()); (err != nil) != fails {
			t.Errorf("exit %s: AtEnd returned %v", exit, err)
		}
		if polled, _ := c.Poll(t.Context()); polled.Lost == "" {
			t.Errorf("exit %s: the log counts as complete", exit)
		}
	}
}
