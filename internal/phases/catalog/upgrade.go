package catalog

import (
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Names of the plans before and after the migration.
const (
	Software         = "software"
	Protocol         = "protocol"
	MetadataVersion  = "metadata-version"
	Upgrade          = "upgrade"
	Features         = "features"
	DynamicQuorum    = "dynamic-quorum"
	Retire           = "retire"
	BackFromSoftware = "back-from-software"
	BackFromUpgrade  = "back-from-upgrade"
)

// Gate lists that the upgrade plans and their steps share.
var (
	beforeMigration = concat(healthy, gates.BrokersZK, gates.HolderBroker, gates.Preflight, gates.PreflightUse, gates.ControllersOff)
	afterMigration  = []string{gates.ClusterID, gates.OneDriver, gates.Inventory, gates.NoOffline, gates.NoReassign, gates.AllKRaft, gates.QuorumFormed, gates.PostMigration}
	onZooKeeper     = concat(beforeBroker, gates.HolderBroker, gates.Ensemble)
	beforeVoter     = concat(beforeRestart, gates.ClientsServed, gates.QuorumFormed, gates.QuorumHeadroom)
)

const undoSoftware = "`migrator revert --to software` stops the node, reinstalls the previous Kafka version, and starts it"

// Upgrade steps.
var (
	findSoftware = Step{Step: plan.Step{ID: FindSoftware, Kind: plan.Check, Undo: "nothing to undo: this step only checks"}}

	upgradeToBridge     = withEdit(configgen.PinProtocol, roll("roll", cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast, concat(onZooKeeper, gates.ClientsServed), undoSoftware))
	downgradeFromBridge = roll("back", cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast, onZooKeeper, "run the plan software again")
	raiseProtocol       = withEdit(configgen.RaiseProtocol, roll("roll", cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast, concat(onZooKeeper, gates.ClientsServed),
		"none: Kafka cannot lower inter.broker.protocol.version"))

	watchClients = Step{Step: plan.Step{ID: "watch-clients", Kind: plan.Watch, Done: []string{gates.NoOldClients},
		Actions: []plan.Action{{ID: "save-log-levels", Kind: plan.SaveLogLevels}, {ID: "log-old-requests", Kind: plan.LogOldRequests, Stage: 1}},
		Undo:    "`migrator migration abandon` restores the logger's level"}}
	restoreLogger = Step{Step: plan.Step{ID: RestoreLogger, Kind: plan.Check, Sentence: "restore the level of kafka.request.logger on every broker",
		Actions: []plan.Action{{ID: "restore-log-levels", Kind: plan.RestoreLogLevels}}, Undo: nothingToUndo}}

	upgradeControllers = withEdit(configgen.ForKafka4, roll("roll", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast, concat(beforeVoter, gates.TakenBy4), undoSoftware))
	upgradeBrokers     = withEdit(configgen.ForKafka4, roll("roll", cluster.Broker, cluster.KRaft, plan.NoRule, concat(beforeBroker, gates.ClientsServed, gates.QuorumHeadroom, gates.TakenBy4), undoSoftware))
	// settle separates two rolling restarts, because adjacent batches may be reordered.
	settle = Step{Step: plan.Step{ID: "settle", Kind: plan.Check, Sentence: "check that every partition has a leader before the nodes of the other role restart",
		Done: []string{gates.NoOffline}, Undo: nothingToUndo}}
	downgradeBrokers = roll("back", cluster.Broker, cluster.KRaft, plan.NoRule, concat(beforeBroker, gates.QuorumHeadroom), "run the plan upgrade again")
	// This step tolerates a missing voter: a controller that crashed on the new Kafka version
	// restarts first.
	downgradeControllers = roll("back", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast, concat(beforeRestart, gates.QuorumHeadroom), "run the plan upgrade again")

	raiseFeatures = Step{Step: plan.Step{ID: "raise", Kind: plan.Raise, Before: []string{gates.QuorumFormed, gates.NoOtherDown},
		Done: []string{gates.FeaturesRaised, gates.QuorumFormed, gates.AllKRaft, gates.NoOffline}, Undo: "none: Kafka cannot lower a feature level"}}
	controllersFindQuorum = withEdit(configgen.FindQuorum, roll("roll", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast, beforeVoter, "stop the controller, restore its saved properties file, and start it; the quorum stays dynamic"))
	brokersFindQuorum     = Step{Role: cluster.Broker, Edit: configgen.FindQuorum, Step: plan.Step{ID: "broker-files", Kind: plan.Edit,
		Sentence: "write the quorum's bootstrap servers to the brokers' properties files; the change takes effect at each broker's next restart", Done: []string{gates.BatchFile}, Undo: "restore the saved properties files"}}

	lastBackup = Step{Step: plan.Step{ID: LastBackup, Kind: plan.Backup, Sentence: "take a final backup of all znodes, in the service's data directory",
		Actions: []plan.Action{{ID: LastBackup, Kind: plan.LastBackup}}, Undo: "nothing to undo: this step only reads"}}
	dropZooKeeper = Step{Edit: configgen.DropZooKeeper, Step: plan.Step{ID: "files", Kind: plan.Edit,
		Sentence: "remove zookeeper.* from the properties files that still contain it, without restarts", Done: []string{gates.BatchFile}, Undo: "restore the saved properties files"}}
	stopZooKeeper = Step{Step: plan.Step{ID: "stop-zookeeper", Kind: plan.Retire, Before: []string{gates.ZooKeeperUnused},
		Done: []string{gates.ZooKeeperOff, gates.QuorumFormed, gates.AllKRaft, gates.NoOffline}, Undo: "start the ZooKeeper servers manually; their data is kept"}}
)

// IDs of the steps that a cluster may not need.
const (
	FindSoftware  = "find-software"
	LastBackup    = "last-backup"
	RestoreLogger = "restore-logger"
)

func withEdit(edit configgen.Edit, s Step) Step {
	s.Edit = edit
	return s
}

// Downgrade returns the plan that reverts a cluster in this phase to its previous Kafka version.
func Downgrade(at cluster.Phase) Plan {
	name := BackFromSoftware
	if at == cluster.Finalize {
		name = BackFromUpgrade
	}
	back, _ := Named(name)
	return back
}

// Elsewhere lists the changes that operators must make to other systems after ZooKeeper is
// decommissioned.
func Elsewhere() []string {
	return []string{
		"Tools that read znodes must be reconfigured (Cruise Control, Burrow, lag exporters) or replaced (CMAK).",
		"Tools that query a broker for the controller now get a random broker. `kafka-metadata-quorum.sh describe --status` shows the active controller.",
		"Scripts that use `--zookeeper` or `zookeeper-shell.sh` must use `--bootstrap-server`.",
		"Remove ZooKeeper from `Requires=` and `After=` in systemd units, from the `Client` section of JAAS files, and from configuration management templates.",
		"`ActiveControllerCount`, `OfflinePartitionsCount` and the other `kafka.controller:type=KafkaController` metrics now come from the controllers instead of the brokers.",
		"The `SessionExpireListener` and `ZooKeeperRequestLatencyMs` metrics no longer exist. Monitor `FencedBrokerCount`, `TimedOutBrokerHeartbeatCount` and `MetadataErrorCount` on the controllers, " +
			"`current-leader` and `commit-latency-avg` of `kafka.server:type=raft-metrics`, and `last-applied-record-lag-ms` of `kafka.server:type=broker-metadata-metrics`.",
	}
}
