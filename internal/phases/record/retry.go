package record

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// retried goes on at the first action not done. An entry without body is one
// that starts no node again.
func (s *State) retried(e Event) error {
	var r Retried
	if e.Body.Retried != nil {
		r = *e.Body.Retried
	}
	switch {
	case s.Run == nil:
	case r.Why == "": // a person asked
		s.Run.Spared = 0
	case len(r.Starts) == 0:
		s.Run.Spared++
	}
	step, open := s.OpenStep()
	var again []plan.Action
	for _, id := range r.Starts {
		i := slices.IndexFunc(step.Actions, func(a plan.Action) bool { return a.ID == id })
		if !open || i < 0 || step.Actions[i].Kind != plan.Start || step.Actions[i].Node == nil || !s.Run.Actions[id].Succeeded() {
			return fmt.Errorf("%q is not a successful start action of the open step", id)
		}
		again = append(again, step.Actions[i])
	}
	s.Healed = r.Why != "" && (s.Healed || s.Blocked != nil)
	s.retry(e.Time, again, r.Why == "")
	if r.Why == "" {
		s.entrustAgain()
	}
	for _, a := range again {
		s.Run.Revived = s.Run.Revived || r.Why == ""
		s.Run.Actions[a.ID] = s.Run.Actions[a.ID].exited(r.Why)
	}
	return nil
}

// retry lifts a block and prepares the unfinished actions of the open step for another try.
func (s *State) retry(at time.Time, exited []plan.Action, byOperator bool) {
	s.Blocked = nil
	if s.Run == nil {
		return
	}
	s.Run.ResumedAt, s.Run.RetriedAt = at, at
	step, _ := s.OpenStep()
	before := s.clone() // each rule reads the step as it was
	for _, a := range step.Actions {
		st, node := s.Run.Actions[a.ID], before.progressOf(step, a.Node)
		// The operator accepts an unclean stop for the rest of the plan, unless its node has exited
		// since: then the block showed that exit.
		died := slices.ContainsFunc(exited, func(start plan.Action) bool { return a.Node != nil && *start.Node == *a.Node })
		if byOperator && st.Unclean && !node.unfinished && !died {
			st.Unclean = false
			s.Run.Actions[a.ID], s.Run.UncleanToo = st, true
		}
		switch {
		case before.mustBeProbed(step, a, node): // if it has taken effect, its gates can never pass again
			s.Run.reset(a.ID, onRetry, at)
		case st.Died && node.unfinished:
			s.Run.Actions[a.ID] = st.exited("")
		case !repeats(a, st, node):
		case st.Uncertain():
			if a.Kind == plan.Stop && !a.Manual && st.Status == Failed {
				s.Run.Unanswered[a.ID] = at // a slow shutdown may still end
			}
			s.Run.reset(a.ID, onChecked, at)
		default:
			s.Run.reset(a.ID, onRetry, at)
		}
	}
}

// nodeProgress is how far the open step has come with one node.
type nodeProgress struct {
	unfinished bool
	prepared   bool // it has its new file and its new software
	down       bool // the step has stopped it, and has not started it since
}

func (s *State) progressOf(step plan.Step, id *int32) (p nodeProgress) {
	if id == nil {
		return p
	}
	installed := true
	for _, a := range step.Actions {
		if a.Node == nil || *a.Node != *id {
			continue
		}
		done := s.Run.Actions[a.ID].Succeeded()
		p.unfinished = p.unfinished || !done && a.Kind != plan.AfterNode
		p.prepared = p.prepared || done && a.Kind == plan.Write
		installed = installed && (done || a.Kind != plan.Install)
	}
	p.prepared, p.down = p.prepared && installed, slices.Contains(s.StoppedByUs(), *id)
	return p
}

// repeats reports whether a retry performs the action again. A node that is not prepared goes
// through its stop again, because files and software are not changed under a process.
func repeats(a plan.Action, st ActionState, node nodeProgress) bool {
	switch {
	case a.Node == nil:
		return st.HasFailed()
	case a.Kind == plan.AfterNode && !st.Succeeded():
		return true
	case !node.unfinished:
		return false
	case a.Kind == plan.Stop && a.Manual && st.Succeeded(): // whoever has started it since is told so
		return false
	case a.Kind == plan.Stop && !a.Manual && node.down: // the gates of another stop would wait for the node forever
		return false
	case a.Kind == plan.Write && !a.Manual && st.Succeeded() && node.down: // only the next try of a failed installation restores the file
		return false
	default:
		return !st.Succeeded() || !node.prepared
	}
}

// mustBeProbed reports that a disruptive action may have taken effect, and that no later start of
// its node has settled the outcome.
func (s *State) mustBeProbed(step plan.Step, a plan.Action, node nodeProgress) bool {
	settled := a.Node != nil && step.Starts(*a.Node) && !node.down
	return s.Run.Actions[a.ID].Uncertain() && a.Kind.Disruptive() && !a.Manual && !settled
}

// entrustAgain: a folder that is formatted stays as it is, and its controller may
// still be unable to open it. The format action gives it to the controller's user,
// also where a service manager starts that one over and over, so that no start of
// ours comes.
func (s *State) entrustAgain() {
	step, ok := s.OpenStep()
	if !ok || step.Kind != plan.Provision {
		return
	}
	for _, a := range step.Actions {
		if a.Kind == plan.FormatDirs && !a.Manual && s.Run.Actions[a.ID].Succeeded() {
			s.Run.reset(a.ID, onRetry, s.Run.ResumedAt)
		}
	}
}

// renewed is a step's baseline after a node was started again: its log counts
// from there on, and only a later registration is a new one. What the node led
// as the step began still has to be elected.
func renewed(old, again gates.Baseline) gates.Baseline {
	old.Cursors, old.Czxid, old.Incarnation = merged(old.Cursors, again.Cursors), merged(old.Czxid, again.Czxid), merged(old.Incarnation, again.Incarnation)
	return old
}

func merged[V any](old, newer map[int32]V) map[int32]V {
	out := maps.Clone(old)
	if out == nil {
		out = map[int32]V{}
	}
	maps.Copy(out, newer)
	return out
}
