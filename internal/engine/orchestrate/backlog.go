package orchestrate

import (
	"errors"
	"slices"

	"migrator/internal/datadir/journal"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// backlog has the entries that brought nodes back while the journal could not be written.
type backlog struct {
	// open is true while an entry may take effect without being durable.
	open bool
	// rejected is true once an entry did not fit the state. Its action would be repeated without end.
	rejected bool
	saved    record.State // before the first of the events
	unsaved  []record.Event
}

// keep applies an entry in memory only, if the backlog is open.
func (j *recorder) keep(kind record.Kind, actor string, body record.Body) bool {
	if !j.backlog.open || closed(j.halted) {
		return false
	}
	e := record.Event{Seq: j.state.Seq + 1, Time: j.deps.Now(), Attempt: j.state.Attempt, Actor: actor, Kind: kind, Body: body}
	next, err := record.Apply(j.state, e)
	if err != nil {
		j.backlog.rejected = true
		return false
	}
	if len(j.backlog.unsaved) == 0 {
		j.backlog.saved = j.state
	}
	j.state, j.backlog.unsaved = next, append(j.backlog.unsaved, e)
	j.logEntry(kind, e.Seq, body)
	return true
}

// flush writes the backlog as soon as the journal takes it, so that the next service knows what was done.
func (j *recorder) flush() {
	for b := &j.backlog; len(b.unsaved) > 0 && !closed(j.halted); b.unsaved = b.unsaved[1:] {
		var next record.State
		e := b.unsaved[0]
		_, err := j.deps.Journal.Append(string(e.Kind), e.Actor, e.Attempt, e.Body, func(entry journal.Entry) (err error) {
			if entry.Seq != e.Seq { // a write that reported a failure was stored after all
				return errors.New("the journal has an entry that this service has not applied")
			}
			next, err = replay(b.saved, entry)
			return err
		})
		if err != nil {
			return
		}
		b.saved = next
	}
}

// bringsBack reports that a decision only serves the return of the open step's nodes, and therefore
// does not wait for the journal. It never stops a serving node, unless that would delete records.
func (x *runner) bringsBack(d phases.Decision) bool {
	s := x.rec.state
	_, open := s.OpenStep()
	silent := func(ids []int32) bool {
		return !slices.ContainsFunc(ids, func(id int32) bool { return x.eval.Snapshot.API[id].Known() })
	}
	switch d.Verb {
	case phases.RemoveLimit:
		return true
	case phases.Restore:
		return silent(d.Offer.Restarts)
	case phases.Open:
		return s.Restoring() && silent(d.Step.Batch)
	case phases.Block, phases.Lift, phases.Again, phases.Witness: // an exit and the start guard depend on them
		return open
	case phases.Act:
		restores := s.Restoring() && silent(d.Step.Batch)
		return d.Restore || restores || !slices.ContainsFunc(d.Actions, func(a plan.Action) bool { return !completesRestart(s, d, a) })
	default:
		return false
	}
}

// completesRestart leaves out a write that has not begun. If its entry were lost, the new file would count as an edit.
func completesRestart(s record.State, d phases.Decision, a plan.Action) bool {
	if s.Run.Actions[a.ID].AwaitsOutcome() || a.Kind == plan.Stop && !d.Permit {
		return true
	}
	if a.Node == nil || !slices.Contains(s.StoppedByUs(), *a.Node) {
		return false
	}
	return a.Kind == plan.Start || a.Kind == plan.Install && s.Nodes[*a.Node].File == d.Step.Writes(*a.Node)
}
