package restartorder

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// registeredTooEarly returns a batch with a broker that does not run in migration mode, although the
// quorum has its registration. Kafka would take over without waiting for that broker, so it restarts
// before the others register, even if it is the controller.
func registeredTooEarly(s record.State, left []*plan.Step, snap facts.Snapshot) (first *plan.Step) {
	if s.Run.Plan.Called() != string(cluster.Load) {
		return nil
	}
	outdated := func(id int32) bool {
		mode, _ := snap.Mode(cluster.Node{ID: id, Role: cluster.Broker}).Get()
		return mode != cluster.ZKMigrating && snap.RegisteredWithQuorum(id)
	}
	for _, step := range left {
		if !slices.ContainsFunc(step.Batch, outdated) {
			continue
		}
		if !slices.ContainsFunc(step.Batch, func(id int32) bool { return !snap.RegisteredWithQuorum(id) }) {
			return step // it adds no registration
		}
		first = step
	}
	return first
}
