package phases

import (
	"time"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// A replica that comes back into sync after an election has missed it, and so
// has whatever the controller did not get to: the election is held again.
const (
	electEvery    = time.Minute
	mostElections = 10
)

// electsAgain repeats an election that left partitions with another leader.
func electsAgain(s record.State, step plan.Step, in Situation, now time.Time) (Decision, bool) {
	if step.Kind != plan.Elect || in.Draining || now.Sub(s.Run.LastEffect) < electEvery {
		return Decision{}, false
	}
	v, ok := in.Judgement.Verdict(gates.PreferredLed)
	if !ok || v.Result != gates.Fail {
		return Decision{}, false
	}
	for _, a := range step.Actions {
		if a.Kind == plan.ElectPreferred && s.Run.Actions[a.ID].Tries < mostElections {
			return Decision{Verb: Act, Step: step, Actions: []plan.Action{a}, Why: "repeating the election: " + v.Evidence}, true
		}
	}
	return Decision{}, false
}
