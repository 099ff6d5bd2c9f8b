package catalog

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Steps of the ways back that a cluster may not need, by their ids.
const (
	FlagBack        = "flag-back"
	BackToMigration = "back-to-migration"
	Drain           = "drain"
	StopControllers = "stop-controllers"
	Compare         = "compare"
	Znodes          = "znodes"
	Follow          = "follow"
	BackToZooKeeper = "back-to-zookeeper"
)

const nothingToUndo = "nothing to undo"

// The steps forward.
var (
	canaryTopic = Step{Step: plan.Step{ID: "canary-topic", Kind: plan.CanaryTopic, Undo: "delete the topic"}}
	backup      = Step{Step: plan.Step{ID: "backup", Kind: plan.Backup, Sentence: "save every znode and every properties file",
		Actions: []plan.Action{{ID: "save-znodes", Kind: plan.SaveZnodes}}, Undo: "nothing to undo: only reads"}}
	provision = Step{Step: plan.Step{ID: "provision", Kind: plan.Provision, Mode: cluster.KRaftMigrating,
		Before: []string{gates.BrokersZK, gates.HolderBroker, gates.NoMigration, gates.FoldersFree, gates.ControllersOff},
		Done:   []string{gates.Running, gates.QuorumFormed, gates.ControllersReg, gates.MetadataVersion, gates.PreMigration, gates.MigrationFresh, gates.NoFatal},
		Undo:   "stop the controllers, archive their folders, delete /migration"}}

	intoMigration = roll("roll", cluster.Broker, cluster.ZKMigrating, plan.ZooKeeperCtlLast,
		and(beforeBroker, gates.ClientsServed, gates.QuorumHeadroom, gates.QuorumFormed, gates.FlagOn),
		"stop, write the saved file back, start; the broker never followed KRaft before the copy")
	copied = Step{Step: plan.Step{ID: "copy", Kind: plan.Copy, Sentence: "wait until Kafka has copied the metadata and writes both stores",
		Done: []string{gates.BrokersRegistered, gates.StateMigration, gates.HolderKRaft, gates.DualWrite, gates.MetadataWrite, gates.Parity},
		Undo: "drain, stop the controllers, delete /controller and /migration, roll once"}}
	intoKRaft = roll("roll", cluster.Broker, cluster.KRaft, plan.NoRule, and(and(beforeBroker, gates.ClientsServed), dualWriting...),
		"stop, write the migration-mode file back, start (keep the flag on this first roll back)")
	elect = Step{Step: plan.Step{ID: "elect", Kind: plan.Elect, Sentence: "elect the preferred leaders again where the cluster had them",
		Actions: []plan.Action{{ID: "elect-preferred", Kind: plan.ElectPreferred}}, Done: []string{gates.NoOffline, gates.PreferredLed},
		Undo: "nothing to undo: leaders move by themselves"}}

	soakBegin = Step{Step: plan.Step{ID: "soak-begin", Kind: plan.SoakBegin, Sentence: "begin the soak: all soak gates hold", Done: Soak(), Undo: nothingToUndo}}
	drill     = Step{Step: plan.Step{ID: "drill", Kind: plan.DrillStep,
		Before: and(dualWriting, gates.QuorumFormed, gates.Ensemble, gates.NoOffline),
		Done:   []string{gates.QuorumFormed, gates.StateMigration, gates.HolderKRaft, gates.DualWrite, gates.FlagOn},
		Undo:   "the stopped controller is started again in any case"}}
	soakEnd = Step{Step: plan.Step{ID: "soak-end", Kind: plan.SoakEnd, Done: Soak(), Undo: nothingToUndo}}

	withoutFlag = roll("roll", cluster.Controller, cluster.KRaft, plan.ActiveCtlLast,
		and(beforeRestart, gates.ClientsServed, gates.QuorumFormed, gates.QuorumHeadroom, gates.AllKRaft, gates.IDsEmpty, gates.LostUnregistered),
		"only while the state is MIGRATION: stop, put the flag back, start; never touch the leader")
	canaryRemove = Step{Step: plan.Step{ID: "canary-remove", Kind: plan.CanaryRemove, Before: []string{gates.PostMigration, gates.FlagOff}, Undo: nothingToUndo}}
)

// The steps of the ways back.
var (
	flagBack = Step{Step: plan.Step{ID: FlagBack, Kind: plan.FlagBack, Mode: cluster.KRaftMigrating,
		Before: []string{gates.QuorumFormed, gates.QuorumHeadroom, gates.StateMigration}, Undo: "the plan finalize"}, Role: cluster.Controller}
	backToMigration = roll(BackToMigration, cluster.Broker, cluster.ZKMigrating, plan.NoRule, and(beforeBroker, dualWriting...), "forward again: the plan hybrid")
	drain           = Step{Step: plan.Step{ID: Drain, Kind: plan.Drain, Sentence: "wait until both stores agree and dual write has caught up with the last change that matters",
		Done: []string{gates.QuorumFormed, gates.StateMigration, gates.Parity, gates.Drained, gates.DualWrite}, Undo: nothingToUndo}}
	stopControllers = Step{Step: plan.Step{ID: StopControllers, Kind: plan.StopControllers, Undo: "start the controllers again: their folders are kept aside", Done: []string{gates.ControllersDown}}}
	compare         = Step{Step: plan.Step{ID: Compare, Kind: plan.Compare, Sentence: "compare what the metadata log held with ZooKeeper, all controllers down",
		Done: []string{gates.ControllersDown, gates.StoresAgree}, Undo: "start the controllers, wait for dual write, and repeat"}}
	znodes = Step{Step: plan.Step{ID: Znodes, Kind: plan.Znodes,
		Sentence: "in one transaction: /controller_epoch checked, or raised where an election would be refused; /controller (if a KRaft id holds it) and /migration deleted, their contents saved first",
		Before:   []string{gates.ControllersDown}, Actions: []plan.Action{{ID: "revert-znodes", Kind: plan.RevertZnodes}},
		Done: []string{gates.NoMigration, gates.HolderBroker}, Undo: "none: from here the way leads back to ZooKeeper"}}
	follow = Step{Step: plan.Step{ID: Follow, Kind: plan.Follow, Sentence: "wait until a broker holds /controller and every broker follows it; the controllerless window ends here",
		Done: []string{gates.HolderBroker, gates.Follows, gates.NoOffline}, Undo: "nothing to undo: a broker is the controller"}}
	backToZooKeeper = roll(BackToZooKeeper, cluster.Broker, cluster.ZK, plan.ZooKeeperCtlLast,
		and(beforeBroker, gates.ControllersDown, gates.HolderBroker, gates.NoMigration), "forward again: the plan load")
)

// Soak are the gates that hold while a soak counts.
func Soak() []string {
	return []string{gates.StateMigration, gates.DualWrite, gates.FlagOn, gates.Ensemble, gates.EnsembleWhole, gates.NoOffline, gates.Parity,
		gates.CanaryHealthy, gates.MetadataWrite, gates.SameLeader, gates.BrokersSteady, gates.NoReassign, gates.ISRWhole}
}

// CanaryTopic makes the topic of our own client.
func CanaryTopic() Step { return canaryTopic }

// Adopt takes over what was begun by hand.
func Adopt() Step {
	return Step{Step: plan.Step{ID: "adopt", Kind: plan.Adopt, Undo: nothingToUndo, Before: []string{gates.ClusterID, gates.OneDriver, gates.Inventory}}}
}

// AdoptEnter are the gates before a plan that does so.
func AdoptEnter() []string { return and(healthy, gates.QuorumFormed) }

// roll restarts nodes in another mode, a step for each batch. id begins theirs: a way
// back can roll the same node twice.
func roll(id string, role cluster.Role, mode cluster.Mode, last plan.Rule, before []string, undo string) Step {
	return Step{Role: role, Step: plan.Step{ID: id, Kind: plan.Roll, Mode: mode, Rule: last, Before: before, Done: slices.Clip(AfterRestart(role, mode)), Undo: undo}}
}

// AfterRestart are the gates after each batch.
func AfterRestart(role cluster.Role, mode cluster.Mode) []string {
	done := []string{gates.Running, gates.Restarted, gates.ModeReached, gates.NoFatal}
	if mode != cluster.ZK {
		done = append(done, gates.CaughtUp)
	}
	if role == cluster.Broker {
		return append(done, gates.ISRAsBefore, gates.Elections, gates.SettingsInForce)
	}
	return append(done, gates.QuorumFormed)
}
