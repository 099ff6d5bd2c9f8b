package phases

import (
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// ending returns how a new block may end. Within an irreversible plan, it returns none: after
// trouble, an operator decides whether that plan continues.
func ending(s record.State, e record.Ending) record.Ending {
	if s.Run == nil || s.Runs(plan.RevertRole) {
		return e
	}
	if catalog.Irreversible(s.Run.Plan.Called()) {
		return ""
	}
	return e
}

// toleratesUncleanStops reports that an operator has accepted them, or that a reversible plan has had
// only one, as after a crash. A second one suggests a common cause, such as a short stop timeout.
func toleratesUncleanStops(s record.State) bool {
	return s.Run.UncleanToo || s.Run.UncleanStops == 1 && ending(s, record.EndsWithGates) != ""
}

// whileBlocked lifts a block whose cause is gone, or continues the work that can end it.
func whileBlocked(s record.State, in Situation, now time.Time) Decision {
	if causeIsGone(s, in) {
		return Decision{Verb: Lift}
	}
	if restoresItself(s, in, now) {
		return Decision{Verb: Restore, Offer: in.Restoration.Plan, Why: s.Blocked.What}
	}
	var d Decision
	switch step, open := s.OpenStep(); {
	case s.Blocked.Ends == record.EndsWithRepeat && open:
		d = repeatRequests(s, step, in, now)
	case s.Blocked.Ends == record.EndsWithGates && open && s.Blocked.TimedOut:
		// The step's own repairs continue, and an exit is a better diagnosis than a timeout.
		if d = await(s, step, in, now); len(d.Blocked.Exited) > 0 {
			return d
		}
	case s.Blocked.Ends == record.EndsWithLogs && s.Run != nil && !open:
		d = between(s, in, now) // opening a step begins with reading its logs
	}
	if d.Verb == Act || d.Verb == Open {
		return d
	}
	return Decision{Verb: Wait, Why: s.Blocked.What}
}

func causeIsGone(s record.State, in Situation) bool {
	step, open := s.OpenStep()
	switch s.Blocked.Ends {
	case record.EndsWithGates:
		return open && in.Judgement.Set(gates.StepKey(step.ID, "done")).Passed() && len(in.Deaths) == 0
	case record.EndsWithActions, record.EndsWithRepeat:
		return open && !slices.ContainsFunc(s.Work(step), func(a plan.Action) bool {
			return s.Run.Actions[a.ID].HasFailed() || s.Run.Actions[a.ID].AwaitsOutcome()
		})
	case record.EndsWithData:
		return !s.Paused && safeToStart(s, step, in)
	case record.EndsWithPhase:
		d, _ := move(s, in)
		_, unplanned := unplannedBroker(s, in) // it has its own block
		return in.Located.OK && d.Verb != Drift || unplanned && in.Located.Emergency == ""
	case record.EndsWithMembers:
		_, unplanned := unplannedBroker(s, in)
		return in.Located.OK && !unplanned
	default:
		v, ok := in.Judgement.Verdict(s.Blocked.Gate)
		return ok && v.Result == gates.Pass
	}
}

// UnreadableLogs is the block of a step that cannot start without the server logs of its batch.
func UnreadableLogs(s record.State, in Situation, step plan.Step, why string) record.Blocked {
	b := record.Blocked{Step: step.ID, What: why, Ends: ending(s, record.EndsWithLogs)}
	b.ToDo = thenRetry(in, b, "make the server logs readable")
	return blocking(b, "The server logs of the next nodes cannot be read.", why)
}

// thenRetry completes a remedy with the command that the block needs after it, if any.
func thenRetry(in Situation, b record.Blocked, remedy string) string {
	if b.Automatic() {
		return remedy
	}
	return remedy + ", then run " + cmdline.For(in.Migration, "migrator retry").Code()
}
