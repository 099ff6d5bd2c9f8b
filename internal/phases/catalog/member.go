package catalog

import (
	"migrator/internal/base/lists"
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

// Restart returns the rolling restart of the nodes that run in a mode, with their current files.
// dualWrite is set from the metadata migration until finalize.
func Restart(role cluster.Role, mode cluster.Mode, dualWrite bool) Step {
	last, before := plan.NoRule, concat(beforeBroker, gates.QuorumHeadroom)
	switch {
	case role == cluster.Controller && dualWrite: // not the gate dual-write, which this restart may repair
		last, before = plan.ActiveCtlLast, concat(beforeRestart, gates.QuorumFormed, gates.QuorumHeadroom, gates.FlagOn, gates.Ensemble)
	case mode == cluster.KRaftMigrating: // the metadata migration must not have begun
		last, before = plan.ActiveCtlLast, concat(beforeRestart, gates.QuorumFormed, gates.QuorumHeadroom, gates.HolderBroker)
	case role == cluster.Controller:
		last, before = plan.ActiveCtlLast, concat(beforeRestart, gates.QuorumFormed, gates.QuorumHeadroom)
	case dualWrite:
		before = concat(concat(beforeBroker, gates.Ensemble), dualWriting...)
	case mode != cluster.KRaft:
		last, before = plan.ZooKeeperCtlLast, onZooKeeper
	}
	return roll("restart", role, mode, last, before, nothingToUndo)
}

// RestartWithFlag returns the restart of a follower that has migration enabled only in its file.
func RestartWithFlag() Step {
	step := roll("restart", cluster.Controller, cluster.KRaftMigrating, plan.NoRule, concat(reenableMigration.Before, gates.BatchFile), nothingToUndo)
	step.Kind = plan.FlagBack
	return step
}

// RestartIntoMigration returns the restart of a broker that Kafka has taken over in plain ZooKeeper mode.
// It has no ISR gates: the broker cannot rejoin an ISR before, and loses records while it runs.
func RestartIntoMigration() Step {
	before := []string{gates.BatchFile, gates.SettingsKnown, gates.QuorumFormed, gates.Ensemble, gates.HolderKRaft}
	return roll("restart", cluster.Broker, cluster.ZKMigrating, plan.NoRule, before, "run `migrator revert`")
}

// AfterRestarts returns the step that ends a rolling restart, and separates it from the next one.
func AfterRestarts(of Step, dualWrite bool) plan.Step {
	if of.Role == cluster.Broker {
		step := elect.Step
		step.ID += "-" + string(of.Mode)
		return step
	}
	step := plan.Step{ID: "settle", Kind: plan.Check, Sentence: "wait until the active controller has taken over", Done: []string{gates.QuorumFormed}, Undo: nothingToUndo}
	if dualWrite {
		step.Done = concat(step.Done, gates.HolderKRaft, gates.DualWrite)
	}
	return step
}

// Restore returns the restart of nodes in the mode that they had before a failed step. It has no
// gate that only protects the pace of a rolling restart.
func Restore(role cluster.Role, mode cluster.Mode, dualWrite bool) plan.Step {
	before := []string{gates.BatchFile, gates.ISRWithout}
	switch {
	case role == cluster.Controller:
		before = []string{gates.BatchFile, gates.QuorumHeadroom}
	case mode == cluster.ZKMigrating && dualWrite: // the broker takes its retention from ZooKeeper, which must be current
		before = concat(before, gates.Ensemble, gates.StateMigration, gates.HolderKRaft, gates.DualWrite, gates.Drained)
	case mode == cluster.ZK:
		before = concat(before, gates.Ensemble, gates.HolderBroker)
	}
	step := roll("restore", role, mode, plan.NoRule, before, "`migrator retry` repeats the step that failed").Step
	step.Done = lists.Without(step.Done, []string{gates.SettingsInForce}) // a failed node is no baseline
	return step
}

// ProtectsServingNodes lists the gates of Restore that do not apply to nodes that are down already.
func ProtectsServingNodes() []string {
	return []string{gates.ISRWithout, gates.QuorumHeadroom, gates.HolderBroker}
}
