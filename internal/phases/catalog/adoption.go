package catalog

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Prefixes of the steps that restart the nodes of an adopted cluster.
const (
	Correct         = "correct"
	EnableMigration = "enable-migration"
	StartStopped    = "start"
)

const undoCorrection = "revert the migration"

// Faulty configs can take partitions offline, so their correction does not need a healthy cluster.
var beforeAdoption = []string{gates.ClusterID, gates.OneDriver, gates.Inventory, gates.Ensemble, gates.QuorumFormed}

// Adoption returns the plan that takes over a migration in a phase. The ordinary plans follow it.
func Adoption(at cluster.Phase, migrated bool) Plan {
	p := Plan{Name: plan.Adoption, From: at, To: at, Enter: beforeAdoption,
		Work:  "adopt a migration that was started elsewhere: restart the controllers and KRaft brokers whose configs need a correction",
		Steps: []Step{{Step: plan.Step{ID: plan.Adoption, Kind: plan.Adopt, Undo: nothingToUndo, Before: []string{gates.ClusterID, gates.OneDriver, gates.Inventory}}}}}
	if at != cluster.Finalize {
		p.Enter = concat(p.Enter, gates.Preflight, gates.PreflightUse)
	}
	if !migrated {
		p.Enter, p.Steps = concat(p.Enter, gates.PreMigration, gates.MetadataVersion), append(p.Steps, backup)
	}
	beforeController := concat(beforeRestart, gates.QuorumFormed, gates.QuorumHeadroom)
	// A controller with migration disabled holds the metadata migration back until the others are correct.
	controllers := []string{Correct, EnableMigration}
	if migrated { // its election would now finalize the migration
		slices.Reverse(controllers)
	}
	for _, id := range controllers {
		p.Steps = append(p.Steps, roll(id, cluster.Controller, cluster.KRaftMigrating, plan.ActiveCtlLast, beforeController, undoCorrection))
	}
	p.Steps = append(p.Steps,
		roll(Correct, cluster.Broker, cluster.KRaft, plan.NoRule, concat(beforeBroker, dualWriting...), undoCorrection),
		elect, canaryTopic)
	return p
}

// Revival returns the plan that precedes an adoption while brokers are down with faulty files.
// Preflight cannot gate it, because preflight needs a response from every broker.
func Revival(at cluster.Phase) Plan {
	p := Plan{Name: plan.Adoption, From: at, To: at, Enter: beforeAdoption, Work: "start the stopped brokers with corrected properties files"}
	for _, mode := range []cluster.Mode{cluster.ZK, cluster.ZKMigrating, cluster.KRaft} {
		step := roll(StartStopped, cluster.Broker, mode, plan.NoRule, []string{gates.BatchFile, gates.BrokerGone}, undoCorrection)
		step.Done = []string{gates.Running, gates.ModeReached, gates.NoFatal} // the ISRs may need the controllers' correction
		p.Steps = append(p.Steps, step)
	}
	return p
}

// BetweenCorrections separates two rolling restarts, because adjacent batches may be reordered.
func BetweenCorrections(next Step) plan.Step {
	return plan.Step{ID: "before-" + next.ID + "-" + string(next.Mode), Kind: plan.Check, Sentence: "check the controller quorum before further nodes restart",
		Done: []string{gates.QuorumFormed}, Undo: nothingToUndo}
}
