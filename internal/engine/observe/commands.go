package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote/noderead"
)

const (
	// maxStreams is how many log commands run at once: each is a process, and
	// where kubectl leads to the node a large one.
	maxStreams = 128
	// unheardLimit is how long a log command runs on that no round asks for: a mark
	// is made a moment before the first round that does.
	unheardLimit = 30 * time.Second
)

// streams are the log commands that run, in the order of their marks.
type streams struct {
	mu   sync.Mutex
	open []stream
}

type stream struct {
	log   *nodeLog
	asked time.Time // when its lines were last wanted
}

// admit notes a command that is about to run; one above the limit has to end for it.
func (s *streams) admit(l *nodeLog, now time.Time) (surplus *nodeLog) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = slices.DeleteFunc(s.open, func(other stream) bool { return other.log == l })
	s.open = append(s.open, stream{l, now})
	if len(s.open) <= maxStreams {
		return nil
	}
	surplus = s.open[0].log
	s.open = slices.Delete(s.open, 0, 1)
	return surplus
}

// unheard takes out what has not been wanted for unheardLimit.
func (s *streams) unheard(wanted []int32, now time.Time) []*nodeLog {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []*nodeLog
	s.open = slices.DeleteFunc(s.open, func(st stream) bool {
		gone := now.Sub(st.asked) > unheardLimit && !slices.Contains(wanted, st.log.node.ID)
		if gone {
			out = append(out, st.log)
		}
		return gone
	})
	for i := range s.open {
		if slices.Contains(wanted, s.open[i].log.node.ID) {
			s.open[i].asked = now
		}
	}
	return out
}

func (s *streams) has(l *nodeLog) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(s.open, func(st stream) bool { return st.log == l })
}

// byCommand says whether the node's lines come from a command.
func (l *nodeLog) byCommand() bool { return len(l.node.Logs.Argv) > 0 }

// admit makes room for the node's log command.
func (o *Observer) admit(ctx context.Context, l *nodeLog) {
	if !l.byCommand() {
		return
	}
	if surplus := o.streams.admit(l, o.deps.Now()); surplus != nil {
		o.letGo(ctx, surplus, fmt.Sprintf("at most %d log commands run at the same time", maxStreams))
	}
}

// endUnheard lets go of commands whose lines nobody asks for any more.
func (o *Observer) endUnheard(ctx context.Context, want Want) {
	for _, l := range o.streams.unheard(want.Lines, o.deps.Now()) {
		o.letGo(ctx, l, "its log lines have not been needed recently")
	}
}

// letGo ends a command beside the rounds, unless it was marked again meanwhile.
func (o *Observer) letGo(ctx context.Context, l *nodeLog, why string) {
	name := fmt.Sprintf("termination of the log command of %s %d", l.node.Role, l.node.ID)
	o.running.start(ctx, name, o.deps.Now(), commandLimit, func(ctx context.Context) func() {
		if err := l.lock(ctx); err == nil {
			if !o.streams.has(l) {
				o.noteEnd(l, l.end(why))
			}
			l.unlock()
		}
		return func() {}
	})
}

func (o *Observer) noteEnd(l *nodeLog, err error) {
	if err != nil {
		o.deps.Log.Warn("a log command did not exit", "cluster", o.m.Name, "node", l.node.ID, "error", err.Error())
	}
}

// end is for the holder of l.busy. What was not heard from here on is lost until
// the next mark.
func (l *nodeLog) end(why string) error {
	if l.follow == nil {
		return nil
	}
	f := l.follow
	l.follow, l.left = nil, true
	l.heard.lost = why
	return f.Close()
}

// endStreams ends every log command.
func (o *Observer) endStreams() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeWait)
	defer cancel()
	ended := make(chan error, len(o.logs))
	for _, l := range o.logs {
		go func() {
			defer panics.Contain(ctx)
			err := l.lock(ctx)
			if err == nil {
				err = l.end("the service is stopping")
				l.unlock()
			}
			if err != nil {
				err = fmt.Errorf("log command of %s %d: %w", l.node.Role, l.node.ID, err)
			}
			ended <- err
		}()
	}
	var problems []error
	for range o.logs {
		problems = append(problems, <-ended)
	}
	return errors.Join(problems...)
}

// markCommand begins anew with what the node's log command prints from here on.
// It bounds how many commands are started at once: a node that gets no turn in
// time is marked all the same, and not heard.
func (o *Observer) markCommand(ctx context.Context, l *nodeLog) (string, error) {
	select {
	case o.marking <- struct{}{}:
		defer func() { <-o.marking }()
	case <-ctx.Done():
		return o.markUnheard(l, "too many log commands were started at the same time")
	}
	if err := l.lock(ctx); err != nil {
		return "", err
	}
	defer l.unlock()
	if l.follow == nil {
		f, err := o.openLogs(l.node, nil)
		if err != nil {
			return "", err
		}
		l.follow = f
	}
	o.admit(ctx, l)
	if _, err := l.follow.AtEnd(ctx); err != nil {
		return "", err
	}
	l.marked, l.left, l.heard = true, false, heard{}
	return noderead.MarkedByCommand, nil
}

// markUnheard is for who has no time left to wait.
func (o *Observer) markUnheard(l *nodeLog, why string) (string, error) {
	select {
	case l.busy <- struct{}{}:
		defer l.unlock()
	default:
		return "", errors.New(why + ", and an earlier read of its server log has not finished")
	}
	o.noteEnd(l, l.end(why))
	l.marked, l.left, l.heard = true, true, heard{lost: why}
	return noderead.MarkedByCommand, nil
}

// missing are the lines of a node of which some are certainly lost: silence
// proves nothing then, and two other signals must agree as for one without
// logs. Bad news that was heard stays.
func missing(l facts.Lines, why string) facts.Lines {
	l.Unsupported, l.Why = true, sanitize.Truncate(why, maxCause)
	l.Started, l.ShutDown, l.State, l.CopyDone, l.Version = false, false, "", false, ""
	return l
}

// restored is where the lines of a node go on after a restart of the service.
type restored struct {
	from []noderead.FileCursor
	lost string // why they do not
}

// restore understands a journalled mark. A command cannot go back, nor can what
// was marked by another way than migrations.yaml names now.
func restore(l *nodeLog, text string) (restored, error) {
	switch {
	case text == noderead.MarkedByCommand:
		return restored{lost: "the service was restarted after the step started"}, nil
	case l.byCommand():
		return restored{lost: "migrations.yaml specified log files when the step started"}, nil
	default:
		return parseCursors(text, l.node.Logs.Files)
	}
}
