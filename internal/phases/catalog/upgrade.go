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

// Gates that their rows and steps share.
var (
	beforeMigration = and(healthy, gates.BrokersZK, gates.HolderBroker, gates.Preflight, gates.PreflightUse, gates.ControllersOff)
	afterMigration  = []string{gates.ClusterID, gates.OneDriver, gates.Inventory, gates.NoOffline, gates.NoReassign, gates.AllKRaft, gates.QuorumFormed, gates.PostMigration}
	onZooKeeper     = and(beforeBroker, gates.HolderBroker, gates.Ensemble)
	beforeVoter     = and(beforeRestart, gates.ClientsServed, gates.QuorumFormed, gates.QuorumHeadroom)
)

const undoSoftware = "`migrator revert --to software`: stop, put the former software back, start"

// Their steps.
var (
	findSoftware = Step{Step: plan.Step{ID: FindSoftware, Kind: plan.Check, Undo: "nothing to undo: only looks"}}

	ontoBridge    = editing(configgen.PinProtocol, roll("roll", cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast, and(onZooKeeper, gates.ClientsServed), undoSoftware))
	offBridge     = roll("back", cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast, onZooKeeper, "forward again: the plan software")
	raiseProtocol = editing(configgen.RaiseProtocol, roll("roll", cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast, and(onZooKeeper, gates.ClientsServed),
		"none: Kafka knows no way down from a protocol version"))

	controllersOnto4 = editing(configgen.ForKafka4, roll("roll", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast, and(beforeVoter, gates.TakenBy4), undoSoftware))
	brokersOnto4     = editing(configgen.ForKafka4, roll("roll", cluster.Broker, cluster.KRaft, plan.NoRule, and(beforeBroker, gates.ClientsServed, gates.QuorumHeadroom, gates.TakenBy4), undoSoftware))
	// settle parts two rolls: batches that stand side by side may overtake each other.
	settle = Step{Step: plan.Step{ID: "settle", Kind: plan.Check, Sentence: "see that every partition has a leader before the other role restarts",
		Done: []string{gates.NoOffline}, Undo: nothingToUndo}}
	brokersOff4 = roll("back", cluster.Broker, cluster.KRaft, plan.NoRule, and(beforeBroker, gates.QuorumHeadroom), "forward again: the plan upgrade")
	// The quorum need not be whole: the controller that died of its new software goes first.
	controllersOff4 = roll("back", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast, and(beforeRestart, gates.QuorumHeadroom), "forward again: the plan upgrade")

	raise = Step{Step: plan.Step{ID: "raise", Kind: plan.Raise, Before: []string{gates.QuorumFormed, gates.NoOtherDown},
		Done: []string{gates.FeaturesRaised, gates.QuorumFormed, gates.AllKRaft, gates.NoOffline}, Undo: "none: Kafka does not lower it"}}
	controllersFindQuorum = editing(configgen.FindQuorum, roll("roll", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast, beforeVoter, "stop, write the saved file back, start; the quorum stays dynamic"))
	brokersFindQuorum     = Step{Role: cluster.Broker, Edit: configgen.FindQuorum, Step: plan.Step{ID: "broker-files", Kind: plan.Edit,
		Sentence: "tell the brokers' files where to find the quorum; it counts from each one's next start", Done: []string{gates.BatchFile}, Undo: "write the saved files back"}}

	lastBackup = Step{Step: plan.Step{ID: LastBackup, Kind: plan.Backup, Sentence: "save every znode a last time, into the service's data folder",
		Actions: []plan.Action{{ID: LastBackup, Kind: plan.LastBackup}}, Undo: "nothing to undo: only reads"}}
	dropZooKeeper = Step{Edit: configgen.DropZooKeeper, Step: plan.Step{ID: "files", Kind: plan.Edit,
		Sentence: "take zookeeper.* out of the files that still have it; no restart", Done: []string{gates.BatchFile}, Undo: "write the saved files back"}}
	stopZooKeeper = Step{Step: plan.Step{ID: "stop-zookeeper", Kind: plan.Retire, Before: []string{gates.ZooKeeperUnused},
		Done: []string{gates.ZooKeeperOff, gates.QuorumFormed, gates.AllKRaft, gates.NoOffline}, Undo: "start its servers by hand: their data stays"}}
)

// Steps that a cluster may not need, by their ids.
const (
	FindSoftware = "find-software"
	LastBackup   = "last-backup"
)

func editing(edit configgen.Edit, s Step) Step {
	s.Edit = edit
	return s
}

// Downgrade is the way back to the former software of a cluster in this phase.
func Downgrade(at cluster.Phase) Plan {
	name := BackFromSoftware
	if at == cluster.Finalize {
		name = BackFromUpgrade
	}
	back, _ := Named(name)
	return back
}

// Elsewhere is what people still have to change when ZooKeeper is gone.
func Elsewhere() []string {
	return []string{
		"Tools that read znodes (Cruise Control, Burrow, CMAK, lag exporters) need the brokers' addresses instead.",
		"Tools that ask a broker for the controller get a random broker. `kafka-metadata-quorum.sh describe --status` names the real one.",
		"Scripts with `--zookeeper` or `zookeeper-shell.sh` need `--bootstrap-server`.",
		"Units with `Requires=` or `After=` ZooKeeper, the `Client` section of JAAS files, and the templates of configuration management still name it.",
		"`ActiveControllerCount`, `OfflinePartitionsCount` and the rest of `kafka.controller:type=KafkaController` come from the controllers, no longer from brokers.",
		"`SessionExpireListener` and `ZooKeeperRequestLatencyMs` are gone. Watch `FencedBrokerCount`, `TimedOutBrokerHeartbeatCount` and `MetadataErrorCount` on controllers, " +
			"`current-leader` and `commit-latency-avg` of `kafka.server:type=raft-metrics`, and `last-applied-record-lag-ms` of `kafka.server:type=broker-metadata-metrics`.",
	}
}
