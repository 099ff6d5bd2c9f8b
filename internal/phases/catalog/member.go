package catalog

import (
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Join starts or restarts one broker in a mode. Only a serving broker takes something from the
// cluster, and any other may be empty, even if its directories are formatted.
func Join(mode cluster.Mode, serving bool) plan.Step {
	before := []string{gates.BatchFile, gates.QuorumFormed, gates.Ensemble}
	if serving {
		before = concat(before, gates.NoOtherDown, gates.ISRWithout, gates.ISRFull, gates.SettingsKnown, gates.OwnCommand)
	} else {
		before = concat(before, gates.BrokerGone, gates.NotInISR) // it may serve clients although migrator gets no answer
	}
	return roll("join", cluster.Broker, mode, plan.NoRule, before, "move its replicas away, and remove it with `migrator node remove`").Step
}

// Leave stops a broker permanently, and then unregisters it.
func Leave() (stop, unregister plan.Step) {
	const undo = "add the broker again with `migrator node add`"
	before := []string{gates.NoReplicas, gates.QuorumFormed, gates.StateMigration}
	return plan.Step{ID: "leave", Kind: plan.Membership, Before: concat(before, gates.NoOtherDown), Done: []string{gates.BrokerGone}, Undo: undo},
		plan.Step{ID: "unregister", Kind: plan.Membership, Before: concat(before, gates.BrokerGone), Done: []string{gates.Unregistered}, Undo: undo}
}
