// Package catalog lists every plan and the phases that they lead through. It contains
// only values: planner builds a plan for a cluster, and phases picks the next one.
package catalog

import (
	"slices"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// All lists every plan there is. Read this first. A phase says where a cluster is,
// a plan is work with a name. Those forward are offered in this order; a row whose
// From and To are the same may also move no phase.
func All() []Plan { return slices.Clone(plans) }

// plans is built once, because every decision and status reads it.
var plans = []Plan{{
	Name: Software, From: cluster.Initial, To: cluster.Initial, Back: BackFromSoftware, Journey: true, Installs: cluster.Bridge,
	Work:  "upgrade to Kafka 3.9: restart every broker and keep its current inter.broker.protocol.version",
	Enter: beforeMigration,
	Steps: []Step{findSoftware, canaryTopic, ontoBridge, elect},
}, {
	Name: Protocol, From: cluster.Initial, To: cluster.Initial, Confirm: true, Journey: true,
	Work:  "raise inter.broker.protocol.version to 3.9: restart every broker; the previous Kafka version cannot run afterward",
	Enter: and(beforeMigration, gates.OnBridge),
	Steps: []Step{canaryTopic, raiseProtocol, elect},
}, {
	Name: "initial", From: cluster.Initial, To: cluster.Initial, Back: "back-to-initial", Installs: cluster.Bridge,
	Work:  "provision the controllers: back up znodes and properties files, then configure, format and start all controllers with migration enabled",
	Enter: and(healthy, gates.BrokersZK, gates.HolderBroker, gates.Preflight, gates.PreflightUse, gates.NoMigration, gates.SameIBP, gates.FoldersFree, gates.ControllersOff, gates.NothingDeleting),
	Steps: []Step{findSoftware, canaryTopic, backup, provision},
}, {
	Name: "load", From: cluster.Initial, To: cluster.Load, Back: "back-to-initial", Installs: cluster.Bridge,
	Work:  "enter migration mode: restart every broker, the ZooKeeper-mode controller last; Kafka then migrates the metadata",
	Enter: and(healthy, gates.QuorumFormed, gates.ControllersReg, gates.MetadataVersion, gates.PreMigration, gates.MigrationFresh, gates.FlagOn, gates.NothingDeleting, gates.ClientsServed, gates.TopicIDsStored, gates.ControllerLogins),
	Steps: []Step{findSoftware, intoMigration, copied, elect, soakBegin, drill, soakEnd},
}, {
	Name: "hybrid", From: cluster.Load, To: cluster.Hybrid, Back: "back-to-load",
	Work:  "migrate the brokers: restart every broker in KRaft mode",
	Enter: and(healthy, gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.FlagOn, gates.DualWrite, gates.MetadataWrite, gates.Parity, gates.Rehearsed, gates.ClientsServed),
	Steps: []Step{intoKRaft, elect},
}, {
	Name: "dual-write", From: cluster.Hybrid, To: cluster.DualWrite, Back: "back-to-load",
	Work:  "soak and drills: the cluster must stay healthy for the required time and survive deliberate controller failovers",
	Enter: and(healthy, gates.AllKRaft, gates.IDsEmpty, gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.FlagOn, gates.DualWrite, gates.MetadataWrite, gates.ClientsServed),
	Steps: []Step{soakBegin, drill, soakEnd},
}, {
	Name: "finalize", From: cluster.DualWrite, To: cluster.Finalize, Confirm: true,
	Work:  "finalize: restart the controllers with migration disabled, the active controller last",
	Enter: and(healthy, gates.AllKRaft, gates.IDsEmpty, gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.FlagOn, gates.DualWrite, gates.Parity, gates.CanaryHealthy, gates.SoakWhole, gates.DrillPassed, gates.WayBack, gates.LostUnregistered),
	Steps: []Step{withoutFlag, canaryRemove},
}, {
	Name: MetadataVersion, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true,
	Work:  "raise metadata.version to 3.9, without restarts",
	Enter: afterMigration,
	Steps: []Step{raise},
}, {
	Name: Upgrade, From: cluster.Finalize, To: cluster.Finalize, Back: BackFromUpgrade, Journey: true, Installs: cluster.Series4,
	Work:  "upgrade to Kafka 4.x: restart the controllers, the active controller last, and then every broker",
	Enter: and(afterMigration, gates.TakenBy4, gates.ReleaseSecure, gates.ReleaseSound),
	Steps: []Step{findSoftware, watchClients, restoreLogger, canaryTopic, controllersOnto4, settle, brokersOnto4, elect, canaryRemove},
}, {
	Name: Features, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true, Optional: true,
	Work:  "raise metadata.version and the feature levels to 4.x, without restarts; Kafka 3.9 cannot run afterward",
	Enter: afterMigration,
	Steps: []Step{raise},
}, {
	Name: DynamicQuorum, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true, Optional: true,
	Work:  "convert the quorum from static to dynamic: restart the controllers, and update the brokers' properties files without a restart",
	Enter: afterMigration,
	Steps: []Step{canaryTopic, raise, controllersFindQuorum, brokersFindQuorum, canaryRemove},
}, {
	Name: Retire, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true, Optional: true,
	Work:  "decommission ZooKeeper when it has no more clients: take a final backup, remove zookeeper.* from every properties file, and stop the servers",
	Enter: and(afterMigration, gates.ZooKeeperUnused),
	Steps: []Step{lastBackup, dropZooKeeper, stopZooKeeper},
}, {
	Name: BackFromSoftware, From: cluster.Initial, To: cluster.Initial, OnDemand: true, Confirm: true, Journey: true, Installs: cluster.Bridge,
	Work:  "revert to the original Kafka version: restart the brokers that run 3.9",
	Steps: []Step{offBridge},
}, {
	Name: BackFromUpgrade, From: cluster.Finalize, To: cluster.Finalize, OnDemand: true, Confirm: true, Journey: true, Installs: cluster.Series4,
	Work:  "revert to Kafka 3.9: restart the brokers that run 4.x, and then the controllers that run 4.x",
	Steps: []Step{brokersOff4, settle, controllersOff4},
}, {
	Name: "back-to-load", From: cluster.DualWrite, To: cluster.Load, OnDemand: true, Confirm: true,
	Work:  "revert to load: restart the KRaft brokers in migration mode",
	Steps: []Step{flagBack, backToMigration},
}, {
	Name: "back-to-initial", From: cluster.DualWrite, To: cluster.Initial, OnDemand: true, Confirm: true, Installs: cluster.Bridge,
	Work:  "revert to ZooKeeper: stop the controllers permanently, release /controller, and restart the brokers with their original properties files",
	Steps: []Step{flagBack, backToMigration, drain, stopControllers, compare, znodes, follow, backToZooKeeper},
}, {
	Name: "drill", From: cluster.DualWrite, To: cluster.DualWrite, OnDemand: true,
	Work:  "drill: one additional controller failover, on request",
	Steps: []Step{drill},
}}

// Gates that several rows share. A gate that must pass before each restart is one
// more name in beforeRestart.
var (
	healthy       = []string{gates.ClusterID, gates.OneDriver, gates.Inventory, gates.Ensemble, gates.NoOffline, gates.NoReassign, gates.NoRevivedTopic}
	beforeRestart = []string{gates.NoOtherDown, gates.BatchFile, gates.OwnCommand}
	beforeBroker  = and(beforeRestart, gates.ISRWithout, gates.ISRFull, gates.NoReassign, gates.SettingsKnown)
	dualWriting   = []string{gates.QuorumHeadroom, gates.FlagOn, gates.StateMigration, gates.HolderKRaft, gates.DualWrite}
)

// Plan is one row. What is in a plan of a cluster beyond it depends on that cluster.
type Plan struct {
	Name     string
	From, To cluster.Phase // where the cluster is before and after it
	Work     string        // what it does
	Enter    []string      // gates before it is offered
	Steps    []Step        // in their order; those that a cluster does not need are left out
	Back     string        // the plan that takes it back; empty: none does
	OnDemand bool          // a person asks for it, nobody offers it
	Confirm  bool          // its approval names the migration
	Journey  bool          // it exists only where nodes have software
	Optional bool          // a person may skip it
	// Installs is the series of software that its nodes get where they lack it; on a way
	// back, the one that they lose.
	Installs string
}

// Reverts says that it leads back.
func (p Plan) Reverts() bool { return p.To.Index() < p.From.Index() || p.Journey && p.OnDemand }

// Step is one part of a plan, without what only the cluster tells: nodes, files and
// the actions on them.
type Step struct {
	plan.Step
	Role cluster.Role   // of a roll: whose nodes are restarted, a step for each batch
	Edit configgen.Edit // of a journey's plans: what changes in the files
}

// Named finds a plan.
func Named(name string) (Plan, bool) {
	i := slices.IndexFunc(plans, func(p Plan) bool { return p.Name == name })
	if i < 0 {
		return Plan{}, false
	}
	return plans[i], true
}

// and makes a list of its own: who appends to a row's must not write into another's.
func and(base []string, more ...string) []string { return slices.Clip(slices.Concat(base, more)) }
