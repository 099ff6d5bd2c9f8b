package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/phases/gates"
)

func soaking(in Input) Story {
	required := in.State.Run.Plan.Limits.Soak
	out := Story{State: StoryWorking, ToDo: nothing, Headline: fmt.Sprintf("Soak in progress: %s of %s. All gates pass.", long(in.Clock.Elapsed), long(required))}
	switch c := in.Clock; {
	case c.PausedBecause != "" && !c.Held.IsZero():
		out.State, out.Headline, out.Since = StoryWaiting, "The soak clock has been paused since "+clock(c.Held)+".", stamp(c.Held)
		out.Why, out.ToDo = soakPause(in)
	case c.RestartedBecause != "" && c.Elapsed < min(required/10, resetIsNews) && !c.Begun.IsZero():
		out.Headline, out.Why = "The soak was reset at "+clock(c.Begun)+".", clip(gates.Explain(c.RestartedBecause))+loggedFaults(in)
		out.ToDo = "If you did not cause this, check the server logs. The soak starts again automatically."
		if v, ok := in.Judgement.Verdict(gates.Parity); ok && v.Result == gates.Fail {
			out.State, out.Headline, out.Why = StoryWaiting, "ZooKeeper and KRaft differ, so the soak was reset.", clip(v.Evidence)
			out.ToDo, out.Act = "List the differences. Do not finalize until they are explained.", act("compare", "Compare", "migrator compare "+in.Name)
			break
		}
		out.Act = act("journal", "History", "migrator history "+in.Name)
	}
	return out
}

// resetIsNews is for how long a reset replaces the progress of a long soak.
const resetIsNews = time.Hour

// soakPause explains the gate that has stopped the clock.
func soakPause(in Input) (cause, action string) {
	const resumes = " The clock then resumes automatically."
	recorded, _ := gates.FirstOf(in.Clock.PausedBecause)
	v, judged := in.Judgement.Verdict(recorded.Gate)
	switch {
	case !judged || v.Result == gates.Pass:
		return clip(gates.Explain(in.Clock.PausedBecause)), "Fix the cause." + resumes
	case v.Result == gates.Unknown && !in.leader.Known():
		return "no controller reports that it is the leader" + loggedFaults(in), "Run `migrator quorum status " + in.Name + "` and follow its advice." + resumes
	case v.Result == gates.Unknown:
		return clip(gates.Explain(in.Clock.PausedBecause)), restoreAccess + resumes
	case slices.Contains(in.lagging.Gates, v.Gate):
		return outOfISR(in) + ", with " + in.lagging.Why, in.lagging.ToDo + resumes
	default:
		c := gateCause(in, v.Verdict)
		return strings.TrimSuffix(c.Headline, ".") + ": " + c.reason(), c.ToDo + resumes
	}
}
