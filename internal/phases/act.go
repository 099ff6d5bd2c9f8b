package phases

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// actions decides what the open step still has to perform. urgent: it comes
// before everything else, since nodes may be down by our hand.
func actions(s record.State, step plan.Step, in Situation, now time.Time) (Decision, bool) {
	if len(in.Busy) > 0 {
		return Decision{Verb: Wait, Step: step, Why: "running " + strings.Join(in.Busy, ", ")}, true
	}
	var doubt, undone, asked []plan.Action
	failed := false
	for _, a := range s.Work(step) {
		st := s.Run.Actions[a.ID]
		switch {
		case st.Running && a.Manual:
			asked = append(asked, a)
		case st.Running:
			doubt = append(doubt, a)
		case st.Failed:
			failed = true
		case !st.OK && a.Kind != plan.AfterNode: // those come once the step's gates pass
			undone = append(undone, a)
		}
	}
	todo := besides(asked, lowestStage(append(undone, asked...)))
	if d, ok := asks(s, step, in, asked); ok {
		return d, true
	}
	switch {
	case len(doubt) > 0:
		return Decision{Verb: Act, Step: step, Actions: doubt, Why: "checking the outcome of an action that a service restart interrupted"}, true
	case failed:
		return afterFailure(s, step, in, now)
	case len(todo) == 0:
		return Decision{}, false
	case s.Blocked != nil && len(s.StoppedByUs()) == 0:
		return Decision{}, false
	case beginsDisturbance(s, step, todo) && (in.Draining || !in.Judgement.Set(gates.StepKey(step.ID, "before")).Passed()):
		return Decision{}, false
	default:
		return Decision{Verb: Act, Step: step, Actions: todo, Why: step.Sentence}, true
	}
}

// lowestStage are the actions of the first stage that is not whole: a later
// one begins only when all before it succeeded.
func lowestStage(undone []plan.Action) []plan.Action {
	var out []plan.Action
	for _, a := range undone {
		switch {
		case len(out) == 0 || a.Stage < out[0].Stage:
			out = []plan.Action{a}
		case a.Stage == out[0].Stage:
			out = append(out, a)
		}
	}
	return out
}

// beginsDisturbance: nothing is down by our hand yet, and these actions would
// change that. The step may have been opened long ago (a restart of the
// service, a block), so its gates are judged again right before.
func beginsDisturbance(s record.State, step plan.Step, todo []plan.Action) bool {
	if len(s.StoppedByUs()) > 0 {
		return false
	}
	return untouched(s, step) || slices.ContainsFunc(todo, func(a plan.Action) bool { return a.Kind == plan.Stop })
}

// untouched: no action of the open step has succeeded, hooks apart: they may
// take long, and change nothing that is judged.
func untouched(s record.State, step plan.Step) bool {
	return !slices.ContainsFunc(s.Work(step), func(a plan.Action) bool { return s.Run.Actions[a.ID].OK && !a.Kind.Hook() })
}

// JudgedAnew: a stop of the open step that was never given waits for the step's
// gates again. Once another node is down by our hand, going on is shorter.
func JudgedAnew(s record.State, step plan.Step) bool {
	return len(step.Before) > 0 && untouched(s, step)
}

// awaitsBefore: the open step's gates before it are what holds it now.
func awaitsBefore(s record.State, step plan.Step) bool {
	var undone []plan.Action
	for _, a := range s.Work(step) {
		if !s.Run.Actions[a.ID].OK && a.Kind != plan.AfterNode {
			undone = append(undone, a)
		}
	}
	return len(undone) > 0 && beginsDisturbance(s, step, lowestStage(undone))
}

// unfinished: an action of the open step that its gates after it wait for is
// still to be performed.
func unfinished(s record.State, step plan.Step) bool {
	return slices.ContainsFunc(s.Work(step), func(a plan.Action) bool { return !s.Run.Actions[a.ID].OK && a.Kind != plan.AfterNode })
}

// afterFailure starts what we stopped with whatever whole file is on disk,
// then blocks. Never the old file by itself.
func afterFailure(s record.State, step plan.Step, in Situation, now time.Time) (Decision, bool) {
	down := s.StoppedByUs()
	var starts []plan.Action
	for _, a := range s.Work(step) {
		st := s.Run.Actions[a.ID]
		if a.Kind == plan.Start && a.Node != nil && slices.Contains(down, *a.Node) && !st.Failed && !(a.Manual && st.Running) {
			starts = append(starts, a)
		}
	}
	if len(starts) == 0 {
		starts = stoppedLate(s, step, in, now)
	}
	if len(starts) > 0 {
		return Decision{Verb: Act, Step: step, Actions: starts, Restore: true, Why: "an action failed; starting the nodes that were stopped"}, true
	}
	if s.Blocked != nil {
		return Decision{}, false
	}
	if why := spared(s, step); why != "" && s.Run.Spared < mostSpared {
		return Decision{Verb: Again, Step: step, Why: why}, true
	}
	var what []string
	headline, why, todo := "", "", "fix the cause"
	for _, a := range s.Work(step) {
		st := s.Run.Actions[a.ID]
		if !st.Failed {
			continue
		}
		if what = append(what, a.ID+": "+st.Detail); headline == "" {
			headline, why, todo = failedTo(a, in.Inventory), st.Detail, whereToLook(a, in.Inventory)
		}
	}
	return Decision{Verb: Block, Step: step, Blocked: blocking(record.Blocked{Step: step.ID, What: strings.Join(what, "; "),
		ToDo: todo + ", then run `migrator retry`; the step continues with the first unfinished action"}, headline, why)}, true
}

// mostSpared is how often one step is tried again by itself.
const mostSpared = 10

// spared says what failed when nothing but the way to a node broke, before
// anything was begun there. That is no matter for a person: the step begins
// anew, its gates first, since other nodes may have fallen meanwhile.
func spared(s record.State, step plan.Step) string {
	var out []string
	for _, a := range s.Work(step) {
		switch st := s.Run.Actions[a.ID]; {
		case st.Unclean, st.Failed && !st.Spared:
			return ""
		case st.Failed:
			out = append(out, a.ID+" is retried when its gates pass: "+st.Detail)
		}
	}
	return strings.Join(out, "; ")
}

// stoppedLate are starts of nodes whose stop ran out of time and took effect
// after all: the start that was to bring such a node back had found it still
// running. It is given once more; after that only a person goes on.
func stoppedLate(s record.State, step plan.Step, in Situation, now time.Time) []plan.Action {
	return slices.DeleteFunc(died(s, in, now, in.PollInterval), func(start plan.Action) bool {
		st := s.Run.Actions[start.ID]
		late := slices.ContainsFunc(step.Actions, func(a plan.Action) bool {
			return a.Kind == plan.Stop && a.Node != nil && *a.Node == *start.Node && s.Run.Actions[a.ID].Failed
		})
		return !late || !st.Restore || st.Tries > 1
	})
}

// owedAfter are the after_node hooks of the open step that are still to run.
func owedAfter(s record.State, step plan.Step) []plan.Action {
	return slices.DeleteFunc(s.Work(step), func(a plan.Action) bool { return a.Kind != plan.AfterNode || s.Run.Actions[a.ID].OK })
}
