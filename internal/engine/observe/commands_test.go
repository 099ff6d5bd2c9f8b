package observe

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// taps are the log commands of all nodes, by their second word.
type taps struct {
	mu     sync.Mutex
	open   map[string]int
	opened int
	next   map[string]noderead.Polled // what the next poll brings
	marks  error
}

type tap struct {
	of   *taps
	name string
}

func (t tap) Poll(context.Context) (noderead.Polled, error) {
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	p := t.of.next[t.name]
	delete(t.of.next, t.name)
	return p, nil
}

func (t tap) AtEnd(context.Context) ([]noderead.FileCursor, error) {
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	return nil, t.of.marks
}

func (t tap) Close() error {
	t.of.mu.Lock()
	defer t.of.mu.Unlock()
	t.of.open[t.name]--
	return nil
}

func (t *taps) says(name string, p noderead.Polled) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.next[name] = p
}

func (t *taps) running() int {
	synctest.Wait()
	t.mu.Lock()
	defer t.mu.Unlock()
	n := 0
	for _, open := range t.open {
		n += open
	}
	return n
}

// tapped is an observer of so many brokers whose logs come from commands.
func tapped(brokers int32) (*Observer, *taps) {
	m := threeAndThree()
	m.Nodes = nil
	for id := int32(1); id <= brokers; id++ {
		n := node(id, cluster.Broker)
		n.Logs = config.Logs{Argv: []string{"journalctl", n.Name()}}
		m.Nodes = append(m.Nodes, n)
	}
	t := &taps{open: map[string]int{}, next: map[string]noderead.Polled{}}
	s := healthy()
	s.nodes.follow = func(_ remote.Node, l config.Logs, _ []noderead.FileCursor) (follower, error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		if l.Argv == nil {
			return nil, errors.New("files would be read from their beginning")
		}
		t.opened++
		t.open[l.Argv[1]]++
		return tap{t, l.Argv[1]}, nil
	}
	return newObserver(m, Deps{}, s), t
}

func TestLinesOfACommandThatAreMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, taps := tapped(2)
		if got, ok := linesOf(t, o, 1).Get(); !ok || !got.Unsupported || taps.running() != 0 {
			t.Errorf("before any mark: known %t, unsupported %t, %d commands", ok, got.Unsupported, taps.running())
		}
		marks, err := o.MarkLogs(t.Context(), []int32{1})
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(map[int32]string{1: noderead.MarkedByCommand}, marks); diff != "" {
			t.Errorf("marks (-want +got):\n%s", diff)
		}
		taps.says("broker 1", noderead.Polled{Events: []noderead.Event{{Kind: noderead.Starting, Text: "starting"}, {Kind: noderead.StartedZK, Text: "up"}}})
		if got, _ := linesOf(t, o, 1).Get(); !got.Started || got.Unsupported {
			t.Errorf("started %t, unsupported %t", got.Started, got.Unsupported)
		}
		taps.says("broker 1", noderead.Polled{Lost: "connection\nlost", Events: []noderead.Event{{Kind: noderead.OutOfMemory, Severity: noderead.Fatal, Text: "out of memory"}}})
		want := facts.Lines{Unsupported: true, Why: "connection lost", Fatal: []string{"out of memory"}, Notes: []string{"starting", "up"}}
		for range 2 { // until the next mark
			got, _ := linesOf(t, o, 1).Get()
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("lines (-want +got):\n%s", diff)
			}
		}
		if _, err := o.MarkLogs(t.Context(), []int32{1}); err != nil {
			t.Fatal(err)
		}
		if got, ok := linesOf(t, o, 1).Get(); !ok || got.Unsupported || len(got.Fatal) != 0 || taps.opened != 1 {
			t.Errorf("after a new mark: %+v, %d commands begun", got, taps.opened)
		}

		taps.marks = errors.New("journalctl exited 1: insufficient permissions")
		if _, err := o.MarkLogs(t.Context(), []int32{2}); err == nil || !strings.Contains(err.Error(), "broker 2: journalctl exited 1: insufficient permissions") {
			t.Errorf("error %v", err)
		}
		closed(t, o)
		if n := taps.running(); n != 0 {
			t.Errorf("%d commands run after the end", n)
		}
	})
}

func TestMarksOfCommandsAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, taps := tapped(3)
		file := `[{"path":"` + logFile + `","cursor":{"device":1,"inode":2,"offset":3}}]`
		o.logs[3].node.Logs = config.Logs{Files: []string{logFile}} // named since
		if err := o.RestoreLogs(map[int32]string{1: noderead.MarkedByCommand, 2: file, 3: noderead.MarkedByCommand}); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			s := o.Round(t.Context(), Want{Lines: []int32{1, 2, 3}})
			for id, why := range map[int32]string{1: "restarted after", 2: "specified log files", 3: "restarted after"} {
				if got, ok := s.Lines[id].Get(); !ok || !got.Unsupported || !strings.Contains(got.Why, why) {
					t.Errorf("broker %d: known %t (%s), %+v", id, ok, s.Lines[id].Cause(), got)
				}
			}
		}
		if n := taps.running(); n != 2 {
			t.Errorf("%d commands run, want those of 1 and 2: bad news is still heard", n)
		}
		closed(t, o)
	})
}

func TestCommandsThatNobodyAsksForEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, taps := tapped(12)
		for id := int32(1); id <= 12; id++ { // a roll, a minute each
			if _, err := o.MarkLogs(t.Context(), []int32{id}); err != nil {
				t.Fatal(err)
			}
			for range 3 {
				o.Round(t.Context(), Want{Lines: []int32{id}, Machines: []int32{}})
				time.Sleep(15 * time.Second)
			}
			if n := taps.running(); n > 2 {
				t.Fatalf("%d commands run at broker %d", n, id)
			}
		}
		for range 3 { // and the last one, when its step is done
			o.Round(t.Context(), Want{Machines: []int32{}})
			time.Sleep(15 * time.Second)
		}
		if n := taps.running(); n != 0 {
			t.Errorf("%d commands run that nobody asks for", n)
		}
		if taps.opened != 12 {
			t.Errorf("%d commands begun, want one each", taps.opened)
		}
		closed(t, o)
	})
}

func TestHowManyCommandsRunAtOnceIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, taps := tapped(300)
		var all []int32
		for id := int32(1); id <= 300; id++ {
			all = append(all, id)
		}
		if marks, err := o.MarkLogs(t.Context(), all); err != nil || len(marks) != 300 {
			t.Fatalf("%d marks, %v", len(marks), err)
		}
		synctest.Wait() // surplus commands end beside the rounds
		for range 3 {
			heard, missing := 0, 0
			for id, f := range o.Round(t.Context(), Want{Lines: all, Machines: []int32{}}).Lines {
				l, ok := f.Get()
				switch {
				case !ok:
					t.Fatalf("broker %d is unknown: %s", id, f.Cause())
				case l.Unsupported:
					missing++
				default:
					heard++
				}
			}
			if n := taps.running(); n != maxStreams || heard != maxStreams || missing != 300-maxStreams {
				t.Errorf("%d run, %d heard, %d with lines missing; want %d", n, heard, missing, maxStreams)
			}
		}
		if taps.opened != 300 {
			t.Errorf("%d commands begun, want each once", taps.opened)
		}
		closed(t, o)
		if n := taps.running(); n != 0 {
			t.Errorf("%d commands run after the end", n)
		}
	})
}

// All turns were taken and the node's log was being read by a command that hung:
// the loop waited for it without an end.
func TestAMarkTakesNoLongerThanItMay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, _ := tapped(1)
		for range cap(o.marking) {
			o.marking <- struct{}{}
		}
		mark := func() (map[int32]string, error) {
			ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
			defer cancel()
			return o.MarkLogs(ctx, []int32{1})
		}
		o.logs[1].busy <- struct{}{}
		if marks, err := mark(); err == nil || len(marks) != 0 {
			t.Errorf("marks %v, error %v", marks, err)
		}
		o.logs[1].unlock()
		if marks, err := mark(); err != nil || len(marks) != 1 {
			t.Errorf("marks %v, error %v", marks, err)
		}
		if got, ok := linesOf(t, o, 1).Get(); !ok || !strings.Contains(got.Why, "too many") {
			t.Errorf("known %t, %+v; want to hear why lines are missing", ok, got)
		}
		closed(t, o)
	})
}

func TestResume_StartsAnEndedLogCommandAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, taps := tapped(1)
		if _, err := o.MarkLogs(t.Context(), []int32{1}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * unheardLimit)
		o.Round(t.Context(), Want{})
		if taps.running() != 0 {
			t.Fatal("the command was not ended")
		}
		taps.says("broker 1", noderead.Polled{Events: []noderead.Event{{Kind: noderead.ChannelDied, Fields: map[string]string{"channel": "alter-partition"}}}})
		if got, _ := o.Round(t.Context(), Want{Lines: []int32{1}, Resume: []int32{1}}).Lines[1].Get(); !got.FreezesISR() || !got.Unsupported {
			t.Errorf("%+v, want the new line, and the earlier ones marked as missing", got)
		}
		closed(t, o)
	})
}

func TestHeard_AnISRStallExpiresOnlyIfLinesAreMissing(t *testing.T) {
	for _, lost := range []string{"", "the log command was restarted"} {
		var h heard
		now := time.Unix(1, 0)
		for range 60 {
			now = now.Add(time.Second)
			h.add(noderead.Polled{Lost: lost, Events: []noderead.Event{{Kind: noderead.ISRChangeRefused, Time: now}}}, now)
		}
		if during, after := h.lines(now).FreezesISR(), h.lines(now.Add(time.Minute)).FreezesISR(); !during || after != (lost == "") {
			t.Errorf("lost %q: frozen during the refusals = %t, and a minute later = %t", lost, during, after)
		}
	}
}
