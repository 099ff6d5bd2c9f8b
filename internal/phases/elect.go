package phases

import (
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// The preferred leader election is repeated, because it misses replicas that rejoin the ISR later
// and partitions that the controller did not process.
const (
	electionInterval   = time.Minute
	maxLeaderElections = 10
)

// electsAgain repeats an election that left partitions without their preferred leader.
func electsAgain(s record.State, step plan.Step, in Situation, now time.Time) (Decision, bool) {
	if step.Kind != plan.Elect || in.Draining || now.Sub(s.Run.LastEffect) < electionInterval {
		return Decision{}, false
	}
	v, ok := in.Judgement.Verdict(gates.PreferredLed)
	if !ok || v.Result != gates.Fail {
		return Decision{}, false
	}
	for _, a := range step.Actions {
		if a.Kind == plan.ElectPreferred && s.Run.Actions[a.ID].Tries < maxLeaderElections {
			return Decision{Verb: Act, Step: step, Actions: []plan.Action{a}, Why: "repeating the election: " + v.Evidence}, true
		}
	}
	return Decision{}, false
}
