// Package catalog lists every plan and the phases that they lead through. It contains
// only values: planner builds a plan for a cluster, and phases picks the next one.
package catalog

import (
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// All returns every plan; start reading here. A phase is a state of the cluster, and a plan is a
// named sequence of steps. Forward plans are offered in this order. A plan with the same From and
// To does not change the phase.
func All() []Plan { return slices.Clone(plans) }

// plans is built once, because every decision and status reads it.
var plans = []Plan{{
	Name: Software, From: cluster.Initial, To: cluster.Initial, Back: BackFromSoftware, Journey: true, Installs: cluster.Bridge,
	Work:  "upgrade to Kafka 3.9: restart every broker and keep its current inter.broker.protocol.version",
	Enter: beforeMigration,
	Steps: []Step{findSoftware, canaryTopic, upgradeToBridge, elect},
}, {
	Name: Protocol, From: cluster.Initial, To: cluster.Initial, Confirm: true, Journey: true,
	Work:  "raise inter.broker.protocol.version to 3.9: restart every broker; the previous Kafka version cannot run afterward",
	Enter: concat(beforeMigration, gates.OnBridge),
	Steps: []Step{canaryTopic, raiseProtocol, elect},
}, {
	Name: "initial", From: cluster.Initial, To: cluster.Initial, Back: "back-to-initial", Installs: cluster.Bridge,
	Work:  "provision the controllers: back up znodes and properties files, then configure, format and start all controllers with migration enabled",
	Enter: concat(healthy, gates.BrokersZK, gates.HolderBroker, gates.Preflight, gates.PreflightUse, gates.NoMigration, gates.SameIBP, gates.FoldersFree, gates.ControllersOff, gates.NothingDeleting),
	Steps: []Step{findSoftware, canaryTopic, backup, provision},
}, {
	Name: "load", From: cluster.Initial, To: cluster.Load, Back: "back-to-initial", Installs: cluster.Bridge,
	Work:  "enter migration mode: restart every broker, the ZooKeeper-mode controller last; Kafka then migrates the metadata",
	Enter: concat(healthy, gates.QuorumFormed, gates.ControllersReg, gates.MetadataVersion, gates.PreMigration, gates.MigrationFresh, gates.FlagOn, gates.NothingDeleting, gates.ClientsServed, gates.TopicIDsStored, gates.ControllerLogins),
	Steps: []Step{findSoftware, holdTakeover, intoMigration, elect, takeOver, soakBegin, drill, soakEnd},
}, {
	Name: "hybrid", From: cluster.Load, To: cluster.Hybrid, Back: "back-to-load",
	Work:  "migrate the brokers: restart every broker in KRaft mode",
	Enter: concat(healthy, gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.FlagOn, gates.DualWrite, gates.MetadataWrite, gates.Parity, gates.Rehearsed, gates.ClientsServed, gates.NoZKCommits),
	Steps: []Step{intoKRaft, elect},
}, {
	Name: "dual-write", From: cluster.Hybrid, To: cluster.DualWrite, Back: "back-to-load",
	Work:  "soak and drills: the cluster must stay healthy for the required time and survive deliberate controller failovers",
	Enter: concat(healthy, gates.AllKRaft, gates.IDsEmpty, gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.FlagOn, gates.DualWrite, gates.MetadataWrite, gates.ClientsServed),
	Steps: []Step{soakBegin, drill, soakEnd},
}, {
	Name: "finalize", From: cluster.DualWrite, To: cluster.Finalize, Confirm: true,
	Work:  "finalize: restart the controllers with migration disabled, the active controller last",
	Enter: concat(healthy, gates.AllKRaft, gates.IDsEmpty, gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.FlagOn, gates.DualWrite, gates.Parity, gates.CanaryHealthy, gates.SoakWhole, gates.DrillPassed, gates.WayBack, gates.LostUnregistered),
	Steps: []Step{disableMigration, canaryRemove},
}, {
	Name: MetadataVersion, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true,
	Work:  "raise metadata.version to 3.9, without restarts",
	Enter: afterMigration,
	Steps: []Step{raiseFeatures},
}, {
	Name: Upgrade, From: cluster.Finalize, To: cluster.Finalize, Back: BackFromUpgrade, Journey: true, Installs: cluster.Series4,
	Work:  "upgrade to Kafka 4.x: restart the controllers, the active controller last, and then every broker",
	Enter: concat(afterMigration, gates.TakenBy4, gates.ReleaseSecure, gates.ReleaseSound),
	Steps: []Step{findSoftware, watchClients, restoreLogger, canaryTopic, upgradeControllers, settle, upgradeBrokers, elect, canaryRemove},
}, {
	Name: Features, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true, Optional: true,
	Work:  "raise metadata.version and the feature levels to 4.x, without restarts; Kafka 3.9 cannot run afterward",
	Enter: afterMigration,
	Steps: []Step{raiseFeatures},
}, {
	Name: DynamicQuorum, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true, Optional: true,
	Work:  "convert the quorum from static to dynamic: restart the controllers, and update the brokers' properties files without a restart",
	Enter: afterMigration,
	Steps: []Step{canaryTopic, raiseFeatures, controllersFindQuorum, brokersFindQuorum, canaryRemove},
}, {
	Name: Retire, From: cluster.Finalize, To: cluster.Finalize, Confirm: true, Journey: true, Optional: true,
	Work:  "decommission ZooKeeper when it has no more clients: take a final backup, remove zookeeper.* from every properties file, and stop the servers",
	Enter: concat(afterMigration, gates.ZooKeeperUnused),
	Steps: []Step{lastBackup, dropZooKeeper, stopZooKeeper},
}, {
	Name: BackFromSoftware, From: cluster.Initial, To: cluster.Initial, OnDemand: true, Confirm: true, Journey: true, Installs: cluster.Bridge,
	Work:  "revert to the original Kafka version: restart the brokers that run 3.9",
	Steps: []Step{downgradeFromBridge},
}, {
	Name: BackFromUpgrade, From: cluster.Finalize, To: cluster.Finalize, OnDemand: true, Confirm: true, Journey: true, Installs: cluster.Series4,
	Work:  "revert to Kafka 3.9: restart the brokers that run 4.x, and then the controllers that run 4.x",
	Steps: []Step{downgradeBrokers, settle, downgradeControllers},
}, {
	Name: "back-to-load", From: cluster.DualWrite, To: cluster.Load, OnDemand: true, Confirm: true,
	Work:  "revert to load: restart the KRaft brokers in migration mode",
	Steps: []Step{reenableMigration, backToMigration},
}, {
	Name: "back-to-initial", From: cluster.DualWrite, To: cluster.Initial, OnDemand: true, Confirm: true, Installs: cluster.Bridge,
	Work:  "revert to ZooKeeper: stop the controllers permanently, release /controller, and restart the brokers with their original properties files",
	Steps: []Step{reenableMigration, backToMigration, drain, stopControllers, compare, znodes, follow, backToZooKeeper},
}, {
	Name: "drill", From: cluster.DualWrite, To: cluster.DualWrite, OnDemand: true,
	Work:  "drill: one additional controller failover, on request",
	Steps: []Step{drill},
}}

// Gate lists that several plans share. To require a gate before every restart, add it to
// beforeRestart.
var (
	healthy       = []string{gates.ClusterID, gates.OneDriver, gates.Inventory, gates.Ensemble, gates.NoOffline, gates.NoReassign, gates.NoRevivedTopic}
	beforeRestart = []string{gates.NoOtherDown, gates.BatchFile, gates.OwnCommand}
	beforeBroker  = concat(beforeRestart, gates.ISRWithout, gates.ISRFull, gates.NoReassign, gates.SettingsKnown)
	dualWriting   = []string{gates.QuorumHeadroom, gates.FlagOn, gates.StateMigration, gates.HolderKRaft, gates.DualWrite}
)

// Plan is a catalog entry: the part of a plan that does not depend on the cluster.
type Plan struct {
	Name     string
	From, To cluster.Phase // the cluster's phase before and after the plan
	Work     string        // description for users
	Enter    []string      // gates that must pass before the plan is offered
	Steps    []Step        // in order; the planner omits steps that a cluster does not need
	Back     string        // name of the plan that reverts this one, or empty
	OnDemand bool          // runs only at an operator's request
	Confirm  bool          // the approval must include the migration's name
	Journey  bool          // applies only if a Kafka upgrade is configured
	Optional bool          // an operator may skip the plan
	// Installs is the Kafka release series to install on nodes that lack it. For a revert, it is
	// the series to remove.
	Installs string
}

// Reverts reports whether the plan is a revert.
func (p Plan) Reverts() bool { return p.To.Index() < p.From.Index() || p.Journey && p.OnDemand }

// EnterAt returns the entry gates in a phase. If an election has already finalized the migration,
// finalize only restarts the remaining controllers, and the gates of dual write cannot pass.
func (p Plan) EnterAt(phase cluster.Phase, migrated bool) []string {
	switch {
	case p.Name != string(phase):
		return p.Enter
	case phase == cluster.Finalize:
		return afterMigration
	case phase == cluster.Load && migrated:
		return concat(lists.Without(p.Enter, []string{gates.PreMigration, gates.MigrationFresh, gates.NothingDeleting}), gates.StateMigration)
	default:
		return p.Enter
	}
}

// Step is a step template. The planner adds the cluster's nodes, files and actions.
type Step struct {
	plan.Step
	Role cluster.Role   // for a rolling restart: the role to restart, in one step per batch
	Edit configgen.Edit // for an upgrade plan: the change to the properties files
}

// Named returns the plan with the given name.
func Named(name string) (Plan, bool) {
	i := slices.IndexFunc(plans, func(p Plan) bool { return p.Name == name })
	if i < 0 {
		return Plan{}, false
	}
	return plans[i], true
}

// Irreversible reports whether the named plan goes forward and cannot be reverted.
func Irreversible(name string) bool {
	p, _ := Named(name)
	return p.Confirm && !p.Reverts()
}

// Rechecked returns the entry gates that must pass again before the first change of an irreversible
// plan. The other plans check their conditions in the step itself.
func Rechecked(name string) []string {
	switch p, _ := Named(name); name {
	case string(cluster.Finalize):
		return p.Enter
	case Protocol: // a broker that was lost during the upgrade may have returned
		return []string{gates.OnBridge}
	default:
		return nil
	}
}

// concat returns a new, clipped slice, so that appending to one plan's gates cannot overwrite
// another's.
func concat(base []string, more ...string) []string { return slices.Clip(slices.Concat(base, more)) }
