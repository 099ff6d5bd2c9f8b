package phases

import (
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

const whyStopping = "the service is stopping and starts nothing new"

func whyPaused(in Situation) string {
	return "paused; run " + cmdline.For(in.Migration, "migrator resume").Code() + " to continue"
}

// admit returns why a step must not begin, or must not begin its next disruptive action; it is
// empty if nothing is in the way. The opening of a step and every try of such an action are
// admitted here. Decide has ruled out a block and an alarm before. Fence and the schedule follow.
func admit(s record.State, step plan.Step, in Situation, now time.Time) string {
	before := gates.StepKey(step.ID, "before")
	// The wall clock also counts the time for which this host was suspended.
	age := now.Round(0).Sub(in.Snapshot.Begun)
	switch why := Interruption(s, in); {
	case why != "":
		return why
	case gatesWaived(s, step):
		return ""
	case !in.Judgement.Set(WatchSet).Passing && !onlyBringsBack(s, step, in):
		return waitingFor(in, WatchSet)
	case !in.Judgement.Set(before).Passed():
		return waitingFor(in, before)
	case age > in.MaxFactAge && in.MaxFactAge > 0:
		return fmt.Sprintf("the last poll began %s ago; waiting for the next one", humanize.Duration(age))
	}
	return ""
}

// onlyBringsBack reports a step of a node plan whose nodes are all down. It takes nothing from the cluster,
// so it need not wait for facts about other hosts. An alarm still blocks it, and Fence requires the lock.
func onlyBringsBack(s record.State, step plan.Step, in Situation) bool {
	return s.Runs(plan.NodeRole) && step.Kind == plan.Roll && !anyServes(step.Batch, in.Snapshot, in.Inventory)
}

// Interruption returns what an operator or the service has asked for that keeps new work from
// beginning. It is empty within a section that spans steps.
func Interruption(s record.State, in Situation) string {
	switch {
	case s.Section().SpansSteps():
		return ""
	case in.Draining:
		return whyStopping
	case s.HeldForRevert():
		return "a revert needs a second approval"
	case s.Paused && !s.Runs(plan.CleanupRole): // a cleanup only removes what its plan had prepared
		return whyPaused(in)
	}
	return ""
}

// Paused reports that a pause has taken effect: no work is under way that it waits for.
func Paused(s record.State) bool {
	if !s.Paused || s.Run == nil {
		return s.Paused
	}
	step, open := s.OpenStep()
	onlyObserves := step.Kind == plan.SoakEnd || step.Kind == plan.Watch // for hours or days, also during a pause
	idle := !open || onlyObserves || AwaitsAdmission(s)
	return s.Section() == plan.NoSection && !s.Runs(plan.CleanupRole) && idle
}

// RestsBeforeTakeover reports that load may have created its placeholder topic, and is not advancing.
func RestsBeforeTakeover(s record.State) bool {
	begun := s.Reached == cluster.Load || s.Phase == cluster.Load
	return begun && !s.Did(string(cluster.Load)) && (s.Run == nil || s.Blocked != nil || Paused(s))
}

// WatchesPlaceholder also covers the restarts of load, whose restoration depends on the hold.
func WatchesPlaceholder(s record.State) bool {
	step, _ := s.OpenStep()
	return RestsBeforeTakeover(s) || step.Rule == plan.ZooKeeperCtlLast && step.Mode == cluster.ZKMigrating
}

// AwaitsAdmission reports that a step is open, but has no node down and no action under way.
func AwaitsAdmission(s record.State) bool {
	step, open := s.OpenStep()
	return open && awaitsBefore(s, step) && !slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return s.Run.Actions[a.ID].AwaitsOutcome() })
}

// needsAdmission reports whether these actions of the open step wait for admit. The step may
// have been opened long ago. Actions that bring a node back never wait.
func needsAdmission(s record.State, step plan.Step, next []plan.Action) bool {
	return slices.ContainsFunc(next, func(a plan.Action) bool { return a.Kind.Disruptive() }) || len(s.StoppedByUs()) == 0 && untouched(s, step)
}

// gatesWaived: the gates admitted the first disruptive action, and cannot pass again.
func gatesWaived(s record.State, step plan.Step) bool {
	return step.GatedOnce() && s.Section() != plan.NoSection
}
