package phases

import (
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

const mostStateRepairs = 5

// createsStates repeats the action when a newer scan shows work for it. Its first run, as the
// step opens, usually precedes the metadata migration.
func createsStates(s record.State, step plan.Step, in Situation) (Decision, bool) {
	for _, a := range step.Actions {
		if a.Kind != plan.CreateStates || in.Draining || s.Run.Actions[a.ID].Tries >= mostStateRepairs {
			continue
		}
		if in.Snapshot.ZKTopics.Begun().After(s.Run.LastEffect) && len(gates.MissingStates(in.Snapshot)) > 0 {
			return Decision{Verb: Act, Step: step, Actions: []plan.Action{a}, Why: "creating missing partition states in ZooKeeper"}, true
		}
	}
	return Decision{}, false
}
