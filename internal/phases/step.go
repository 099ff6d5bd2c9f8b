package phases

import (
	"cmp"
	"fmt"
	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
	"slices"
	"time"
)

// between decides when the plan runs but no step is open.
func between(s record.State, in Situation, now time.Time) Decision {
	if in.Draining {
		return Decision{Verb: Wait, Why: whyStopping}
	}
	next := restartorder.NextStep(s, in.Snapshot, in.Inventory, in.Ahead)
	if next.Step == nil && next.Why == "" {
		if p := s.Run.Plan; p.Revert && (!in.Located.OK || in.Located.Phase != p.Phase) {
			return Decision{Verb: Wait, Why: fmt.Sprintf("all steps are done, but the cluster is not in phase %s yet: %s", p.Phase, in.Located.Why)}
		}
		return Decision{Verb: ClosePlan}
	}
	if why := Interruption(s, in); why != "" || next.Step == nil {
		return Decision{Verb: Wait, Why: cmp.Or(why, next.Why)}
	}
	if why := admit(s, *next.Step, in, now); why != "" {
		if next.Why != "" {
			why += "; " + next.Why
		}
		return Decision{Verb: Wait, Step: *next.Step, Why: why}
	}
	return Decision{Verb: Open, Step: *next.Step, Why: next.Why}
}

// proceed decides for an open step whose next actions need admission.
func proceed(s record.State, step plan.Step, in Situation, now time.Time) Decision {
	next := workOf(s, step).next
	if len(next) == 0 {
		return Decision{Verb: Wait, Step: step, Why: asking(s, step) + "; see " + cmdline.For(in.Migration, "migrator status").Code() + " for instructions"}
	}
	if why := admit(s, step, in, now); why != "" {
		return Decision{Verb: Wait, Step: step, Why: why, Awaits: []string{WatchSet, gates.StepKey(step.ID, "before")}}
	}
	return Decision{Verb: Act, Step: step, Actions: next, Permit: true, Why: step.Sentence}
}

// await decides for an open step whose actions are all done.
func await(s record.State, step plan.Step, in Situation, now time.Time) Decision {
	if len(step.Batch) > 0 && len(s.Judged(step)) == 0 {
		return Decision{Verb: CloseStep, Step: step}
	}
	if d, ok := halted(s, step, in); ok {
		return d
	}
	if d, ok := fell(s, step, in, now); ok {
		return d
	}
	since := Latest(s.Run.OpenedAt, s.Run.LastEffect, s.Run.ResumedAt, in.Progress)
	done := in.Judgement.Set(gates.StepKey(step.ID, "done"))
	if done.Passed() && ready(s, step) {
		if stop, ok := unclean(s, step); ok {
			id := stop.ID
			return Decision{Verb: Block, Step: step, Blocked: blocking(record.Blocked{Step: step.ID,
				What: fmt.Sprintf("a clean shutdown of %s could not be confirmed (%s)", id, s.Run.Actions[id].Detail),
				ToDo: "the node has caught up. Check in its server log why the shutdown was not clean (a container may need a longer stop timeout). Then run " + cmdline.For(in.Migration, "migrator retry").Code() + ", which also tolerates unclean shutdowns of the other nodes of this plan"},
				humanize.Capitalize(called(in.Inventory, *stop.Node))+" did not shut down cleanly. It is running again.",
				"migrator found no sign that the shutdown completed, so the process may have crashed or been killed (the stop reported: "+s.Run.Actions[id].Detail+")")}
		}
		return closing(s, step, in, now.Sub(since))
	}
	if d, ok := electsAgain(s, step, in, now); ok {
		return d
	}
	if !step.Kind.Soaks() && !step.Untimed() && now.Sub(since) > in.StepTimeout+warmUp(s, step) && !in.Draining {
		return Decision{Verb: Block, Step: step, Blocked: timedOut(s, in, step)}
	}
	return Decision{Verb: Wait, Step: step, Why: waitingFor(in, gates.StepKey(step.ID, "done")), Awaits: []string{gates.StepKey(step.ID, "done")}}
}

// ready: the end of a soak also needs its time.
func ready(s record.State, step plan.Step) bool {
	return step.Kind != plan.SoakEnd || s.Soak != nil && s.Soak.Elapsed >= s.Soak.Required
}

// unclean names a stop of the step that was not clean. Controllers that a revert
// stops for good do not count: a failed copy has halted some before, and what
// they held is compared with ZooKeeper anyway.
func unclean(s record.State, step plan.Step) (plan.Action, bool) {
	if step.Kind.StopsForGood() || toleratesUncleanStops(s) || s.Restoring() {
		return plan.Action{}, false
	}
	for _, a := range s.Work(step) {
		if s.Run.Actions[a.ID].Unclean && !foundDown(s, a) {
			return a, true
		}
	}
	return plan.Action{}, false
}

// foundDown reports that a revert or an adoption found the node down. Its exit says nothing about the stop command.
func foundDown(s record.State, stop plan.Action) bool {
	expectsFailures := s.Runs(plan.RevertRole) || s.Adopting()
	return expectsFailures && stop.Node != nil && slices.Contains(s.Run.Baseline.Down, *stop.Node)
}
