package status

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
)

// resetIsNews is for how long a reset replaces the progress of a long soak.
const resetIsNews = time.Hour

func inSoakStep(in *Input) bool {
	step, _ := in.State.OpenStep()
	return step.Kind.Soaks()
}

func findStalledSoak(in *Input) reading {
	stalled, soaking := in.Clock.Stands(in.State, in.Now)
	r := when(stalled).while(soaking)
	r.unknown = stalled && delayedBySync(in)
	return r
}

func pausedSoak(in *Input) []subject {
	brief := in.Clock.PausedBy.Unknown && (in.Now.Sub(in.Clock.Held) < raiseAfter || delayedBySync(in)) // as after each drill
	return clusterIf(inSoakStep(in) && !brief && in.Clock.PausedBecause != "" && !in.Clock.Held.IsZero())
}

func describeStalledSoak(in *Input, _ []subject) Problem {
	if in.Clock.Held.IsZero() {
		return describeSoakReset(in)
	}
	p := soakCause(in, in.Clock.PausedBy)
	p.Headline, p.Since = "The soak clock has been paused since "+formatClock(in.Clock.Held)+".", in.Clock.Held
	p.Action += " The clock resumes after its gates have passed in consecutive polls."
	return p
}

func recentSoakReset(in *Input, _ []Problem) []Problem {
	c := in.Clock
	if !inSoakStep(in) || c.RestartedBecause == "" || c.Begun.IsZero() || c.Elapsed >= min(in.State.Run.Plan.Limits.Soak/10, resetIsNews) {
		return nil
	}
	return []Problem{describeSoakReset(in)}
}

func describeSoakReset(in *Input) Problem {
	reason := in.Clock.ResetBy
	if v, ok := in.Judgement.Holding(phases.SoakSet); ok && v.Result == gates.Fail {
		reason = v.Reason() // the current failure takes priority
	}
	p := soakCause(in, reason)
	p.ID, p.Headline = soakReset, "The soak was reset at "+formatClock(in.Clock.Begun)+"."
	if v, _ := in.Judgement.Verdict(gates.Parity); diverged(in) {
		p.Headline, p.Cause, p.Gates, p.Transient = "ZooKeeper and KRaft differ, so the soak was reset.", truncateReason(v.Summary), gates.DivergedSoak.Gates(), false
		return p.aboutDifferences(in)
	}
	if in.Judgement.Set(phases.SoakSet).Passing {
		p.Action += " The soak is running again from zero."
	} else {
		p.Action += " The soak starts again when all its gates pass."
	}
	return p
}

// soakCause explains the gate that has paused or reset the clock.
func soakCause(in *Input, reason gates.Reason) Problem {
	faults, faulty := loggedFaults(in)
	switch v, judged := in.Judgement.Verdict(reason.Gate); {
	case faults != "" && reason.Gate == gates.SameLeader:
		return Problem{Cause: truncateReason(reason.String()) + faults, Nodes: []int32{faulty}, Gates: gates.RepeatedElections.Gates()}.
			running(findFault, logsAct(in, faulty))
	case !judged || v.Result == gates.Pass:
		return Problem{Cause: "a fault that has since ended (" + truncateReason(uncapitalize(reason.String())) + ")" + faults, Transient: true,
			Action: "Nothing is urgent. Before you finalize, find the reason in the history and the server logs.", Command: act("journal", "History", cmdline.For(in.Name, "migrator migration history"))}
	case v.Result == gates.Unknown && !in.leader.Known():
		return Problem{Cause: "no controller reports that it is the leader" + faults, Gates: gates.NoLeader.Gates()}.running(followQuorumAdvice, quorumAct(in))
	case v.Result == gates.Unknown:
		p := unknownGate(in, v.Verdict)
		p.Cause = truncateReason(v.Reason().String())
		return p
	default:
		p := in.lagging()
		if !slices.Contains(p.Gates, v.Gate) {
			p = gateProblem(in, v.Verdict)
		}
		p.Cause, p.causeID = strings.TrimSuffix(p.Headline, ".")+": "+p.Cause, ""
		return p
	}
}
