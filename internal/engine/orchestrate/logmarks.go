package orchestrate

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// markTimeout bounds one attempt to mark logs. A log command starts and prints its
// first lines within it.
const markTimeout = 8 * time.Second

// logMarks are the positions from which the server logs of some nodes count.
type logMarks struct {
	key     string // the step or action that they were taken for
	cursors map[int32]string
	took    time.Duration
	err     error
}

// logMarker marks server logs beside the loop, one request at a time.
type logMarker struct {
	observer Observer
	done     chan logMarks // has room for the one result
	marking  []int32       // the nodes of the request under way
	arrived  *logMarks     // valid only in the current turn
}

// get returns the marks for key if they arrived in this turn. Otherwise it starts to take
// them, and the caller decides again when they arrive. A failure on an optional node is
// only logged.
func (l *logMarker) get(ctx context.Context, log *slog.Logger, key string, required, optional []int32) (logMarks, bool) {
	switch {
	case len(required)+len(optional) == 0:
		return logMarks{}, true
	case l.arrived != nil && l.arrived.key == key:
		return *l.arrived, true
	case l.marking != nil:
		return logMarks{}, false
	}
	l.marking = slices.Concat(required, optional)
	go func() {
		defer panics.Contain(ctx)
		marks, begun := logMarks{key: key}, time.Now()
		if len(required) > 0 {
			marks.cursors, marks.err = markLogs(ctx, l.observer, required)
		}
		if marks.took = time.Since(begun); marks.err == nil && len(optional) > 0 {
			cursors, err := markLogs(ctx, l.observer, optional)
			if err != nil {
				log.Warn("cannot follow the server logs of all nodes", "error", err.Error())
			}
			if cursors != nil {
				maps.Copy(cursors, marks.cursors)
				marks.cursors = cursors
			}
		}
		l.done <- marks
	}()
	return logMarks{}, false
}

func (l *logMarker) arrive(marks logMarks) { l.marking, l.arrived = nil, &marks }

// expire drops marks that were not used at once, for example because of a pause. With an
// old mark, a line from before the step could pass for proof of the step.
func (l *logMarker) expire() { l.arrived = nil }

// keepLines carries over the log facts of the nodes that are being marked. Marking
// discards those facts, and the decision that asked for the marks may depend on them.
func (l *logMarker) keepLines(s *facts.Snapshot, previous facts.Snapshot) {
	if l.marking == nil || s.Lines == nil {
		return
	}
	s.Lines = maps.Clone(s.Lines)
	for _, id := range l.marking {
		if lines, ok := previous.Lines[id]; ok {
			s.Lines[id] = lines
		}
	}
}

func markLogs(ctx context.Context, observer Observer, ids []int32) (map[int32]string, error) {
	ctx, cancel := context.WithTimeout(ctx, markTimeout)
	defer cancel()
	return observer.MarkLogs(ctx, ids)
}

// restoreMarks follows the server logs from the positions in the journal. Brokers keep the
// positions of earlier steps too, because a thread that died then is still dead. Controllers
// do not: their faults are dated when they are read, so old ones would look new.
func (x *runner) restoreMarks() error {
	run := x.rec.state.Run
	for _, n := range x.rec.inv.Brokers {
		cursor, recorded := run.Cursors[n.ID]
		if _, current := run.Baseline.Cursors[n.ID]; !recorded || current {
			continue
		}
		// The open step does not need this log.
		if err := x.deps.Observer.RestoreLogs(map[int32]string{n.ID: cursor}); err != nil {
			x.deps.Log.Warn("a node's server log is not followed until the next step records its position", "cluster", x.cfg.Name, "node", n.ID, "error", err.Error())
		}
	}
	return x.deps.Observer.RestoreLogs(run.Baseline.Cursors)
}

// markRetry tracks a step that cannot start because the logs of its batch cannot be marked.
type markRetry struct {
	step  string
	since time.Time
	next  time.Time // no attempt before this
	why   string
}

// minMarkRetry is the shortest time between two attempts. After a slow failure the wait is longer.
const minMarkRetry = 250 * time.Millisecond

// markStep returns the log cursors with which a step starts. If they are not ready, changed
// reports whether the state has changed, as for perform.
func (x *runner) markStep(ctx context.Context, step plan.Step) (cursors map[int32]string, ready, changed bool) {
	if x.markRetry.step != step.ID {
		x.markRetry = markRetry{step: step.ID}
	}
	var beside []int32 // what a step waits for may be logged outside its batch
	switch step.Kind {
	case plan.Roll, plan.Copy:
		beside = slices.DeleteFunc(cluster.IDs(x.rec.inv.Controllers), func(id int32) bool { return slices.Contains(step.Batch, id) })
	case plan.Znodes:
		beside = cluster.IDs(x.rec.inv.Brokers) // some do not survive the change to another controller intact
	}
	var marks logMarks
	now := x.deps.Now()
	if !now.Before(x.markRetry.next) {
		key := fmt.Sprint(step.ID, step.Batch) // an adaptive batch can change until it opens
		marks, ready = x.marks.get(ctx, x.deps.Log.With("cluster", x.cfg.Name), key, x.rec.state.Left(step.Batch), beside)
	}
	if ready && marks.err == nil {
		x.markRetry = markRetry{}
		if x.rec.state.Blocked != nil {
			return nil, false, x.rec.append(record.KindLifted, service, record.Body{})
		}
		return marks.cursors, true, false
	}
	if ready {
		// Nothing was done yet, and a broken connection is often back in a moment.
		why := "cannot read the server logs of the next batch before it starts: " + marks.err.Error()
		x.markRetry = markRetry{step: step.ID, since: cmp.Or(x.markRetry.since, now), next: now.Add(max(minMarkRetry, marks.took)), why: why}
		if now.Sub(x.markRetry.since) > x.eval.StepTimeout && x.rec.state.Blocked == nil {
			x.markRetry = markRetry{}
			return nil, false, x.rec.append(record.KindBlocked, service, record.Body{Blocked: new(phases.UnreadableLogs(x.rec.state, x.eval.Situation, step, why))})
		}
	}
	if x.markRetry.why != "" {
		x.decision = phases.Decision{Verb: phases.Wait, Step: step, Why: x.markRetry.why}
	}
	return nil, false, false
}
