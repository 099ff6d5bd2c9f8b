package changes

import (
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// The rows that other code refers to.
const (
	CanaryTopic          ID = "canary-topic"
	CanaryNotifications  ID = "canary-notifications"
	ConnectionLimit      ID = "connection-limit"
	Placeholder          ID = "placeholder"
	PlaceholderElection  ID = "placeholder-election"
	SuspendedRebalancing ID = "suspended-rebalancing"
	PartitionStates      ID = "partition-states"
	ScramGuards          ID = "scram-guards"
	TokenNotifications   ID = "token-notifications"
	OldNotifications     ID = "old-notifications"
)

const (
	nothingToUndo = "Nothing to undo."
	untilFinalize = "`finalize`, which is also offered after a manual finalization. A revert stops the controllers."
)

type actions = []plan.ActionKind

var table = []Change{{
	ID: "properties", Scope: Always, Documented: true, Name: "the properties files", Actions: actions{plan.Write},
	What: "Each node's properties file, and its `deliver` target",
	When: "`initial`, `load`, `hybrid`, `finalize`", Why: "Each key of a diff is required by Kafka's guide, keeps an effective config, or is in the node's `settings`.",
	Undo: "A revert restores the brokers' files. The controllers' files remain.",
}, {
	ID: "controllers", Scope: Always, Documented: true, Name: "the controllers' storage and units", Actions: actions{plan.FormatDirs, plan.Enable},
	What: "The controllers' log directories are formatted, and their units enabled.",
	When: "`initial`", Why: "They form the quorum.", Undo: "A revert disables the units and archives the directories.",
}, {
	ID: "restarts", Scope: Always, Documented: true, Name: "restarts", Actions: actions{plan.Stop, plan.Start},
	What: "Each broker restarts twice, and each controller once.",
	When: "`load`, `hybrid`, `finalize`", Why: "A node reads its file at the start.", Undo: nothingToUndo,
}, {
	ID: "file-backups", Scope: Always, Name: "backups of the properties files", Actions: actions{plan.Write},
	What: "`FILE.migrator-HASH.bak` beside each properties file. Preflight and each stop also create and remove two temporary files there.",
	When: "Before each write", Why: "A revert works without the data directory.", Undo: "Delete them when you [decommission ZooKeeper](../decommission.md#remove-leftover-secrets).",
}, {
	ID: "lock", Scope: Always, Name: "a lock in ZooKeeper",
	What: "The znodes `/migrator/driver` (ephemeral) and `/migrator/journal`",
	When: "While the service runs", Why: "Only one service, with a current journal, manages the cluster.", Undo: "Stop the service, and delete `/migrator`.",
}, {
	ID: "probes", Scope: Always, Name: "test requests that change nothing",
	What: "Writes that cannot take effect. ZooKeeper's transaction log shows them as errors.",
	When: "`init`, preflight and polls", Why: "They check permissions and measure round trips.", Undo: nothingToUndo,
}, {
	ID: CanaryTopic, Scope: Always, Temporary: true, Name: "the canary topic", Actions: actions{plan.CreateTopic, plan.DeleteTopic, plan.MetadataWrite},
	What: "The topic `canary.topic`, with records and a changing config",
	When: "From `initial`. With `canary.off`, from the first drill and without records", Why: "It measures what clients experience.",
	Undo: "`finalize`, which is also offered after a manual finalization. After a revert it keeps watching the cluster, and the status shows the command.",
}, {
	ID: "canary-clients", Scope: Always, Name: "the canary's consumer group and transactional ID",
	What: "A consumer group and a transactional ID that are named after the canary topic, and producer IDs",
	When: "With the canary", Why: "They check the coordinators.", Undo: "Kafka expires them.",
}, {
	ID: CanaryNotifications, Scope: Always, Name: "the deletion of the canary's change notifications",
	What: "The canary's notifications under `/config/changes` are deleted.",
	When: "With the canary", Why: "KRaft brokers do not delete them, and a long list prevents a revert.", Undo: nothingToUndo,
}, {
	ID: "drills", Scope: Always, Name: "a controller failover", Actions: actions{plan.RunDrill, plan.Kill},
	What: "The active controller is stopped or killed.",
	When: "In `drill.phase`", Why: "A failover is tested while a revert is possible.", Undo: "The drill starts it again.",
}, {
	ID: "elections", Scope: Tuned, Name: "preferred leader elections", Actions: actions{plan.ElectPreferred, plan.ReturnLeaders},
	What: "Preferred leaders are elected, a few topics at a time.",
	When: "After restarts, and in place of suspended rebalancing. With `documented`, only if `roll` asks for them or the brokers' automatic rebalancing is off.",
	Why:  "Restarted brokers get their leaders back without stalling producers.", Undo: nothingToUndo,
}, {
	ID: ConnectionLimit, Scope: Tuned, Temporary: true, Name: "a connection limit just before a broker's stop",
	What: "A broker's dynamic `max.connections`, `max.connections.per.ip` and `max.connections.per.ip.overrides` disconnect its clients. " +
		"With one listener, that listener's own `max.connections` is set too.",
	When: "For the seconds of a stop in `hybrid`, if the broker may have producers with `acks=1`",
	Why:  "It would [acknowledge records that its successor never gets](../reference/procedure.md#producers-with-acks1).",
	Undo: "The service restores the previous values before the start. Without a service, run `migrator node remove-limit`.",
}, {
	ID: SuspendedRebalancing, Scope: Tuned, Temporary: true, Name: "suspended leader rebalancing on the controllers", Key: configgen.RebalanceIntervalKey,
	What: "`" + configgen.SuspendedRebalancing + "` on the controllers",
	When: "`initial`, unless the brokers' automatic rebalancing is off", Why: "Kafka would move all leaders at once, which stalls producers in `hybrid`.", Undo: untilFinalize,
}, {
	ID: "in-flight-requests", Scope: Tuned, Temporary: true, Name: "more parallel ZooKeeper requests on the controllers", Key: configgen.InFlightKey,
	What: "`" + configgen.InFlightKey + "=200` on the controllers",
	When: "`initial`", Why: "One round trip writes 200 partitions of a topic, instead of 10.", Undo: "`finalize`. The config has no effect afterward.",
}, {
	ID: Placeholder, Scope: Tuned, Temporary: true, Name: "the placeholder topic " + cluster.HoldTopic, Actions: actions{plan.HoldTakeover},
	What: "The znode `" + cluster.HoldZnode + "`, a topic on a broker that does not exist",
	When: "During the rolling restart of `load`", Why: "Kafka [takes over](../reference/procedure.md#the-takeover) only when all ISRs are full.",
	Undo: "The step `copy`, or a revert. A paused or blocked status shows the command.",
}, {
	ID: PlaceholderElection, Scope: Tuned, Name: "the deletion of an election request that names the placeholder",
	What: "`/admin/preferred_replica_election` is deleted.",
	When: "If it names the placeholder", Why: "No broker could become the controller.", Undo: "Repeat the election without the placeholder.",
}, {
	ID: "takeover", Scope: Tuned, Name: "a repeated controller registration and producer ID requests", Actions: actions{plan.ReleaseTakeover, plan.CheckProducerIDs},
	What: "Each broker fetches a block of producer IDs, and the active controller's registration is repeated.",
	When: "At the end of the hold", Why: "Producers can start during the takeover, and Kafka begins at once.", Undo: nothingToUndo,
}, {
	ID: PartitionStates, Scope: Repair, Name: "the creation of missing partition state znodes", Actions: actions{plan.CreateStates},
	What: "Missing `state` znodes are created from the metadata log. None is overwritten.",
	When: "After a failover during a topic's creation", Why: "Dual write fails on every change of those partitions.", Undo: nothingToUndo,
}, {
	ID: ScramGuards, Scope: Repair, Temporary: true, Name: "twelve SCRAM users that cannot log in",
	What: "The SCRAM users [`migrator-guard-*`](../troubleshooting.md#scram-users-named-migrator-guard-appear)",
	When: "If a credential was deleted, or the metadata log cannot rule that out", Why: "A starting KRaft node could lose all credentials.",
	Undo: "A revert to `initial`. After `finalize` they are needed for six more hours, and the status shows the command.",
}, {
	ID: TokenNotifications, Scope: Repair, Name: "the change notifications for delegation tokens",
	What: "A notification is created under `/delegation_token/token_changes`.",
	When: "For each token after the metadata migration, and when one is created, renewed or revoked, while a broker is in a ZooKeeper mode",
	Why:  "Kafka omits the notification, so ZooKeeper-mode brokers reject new tokens and accept revoked ones.",
	Undo: "Nothing to undo. ZooKeeper-mode brokers delete old notifications.",
}, {
	ID: OldNotifications, Scope: Repair, Name: "the deletion of old change notifications",
	What: "Config and ACL change notifications that are older than 15 minutes are deleted.",
	When: "If a list has more than 1,000", Why: "KRaft brokers do not delete them, and a long list prevents a revert.", Undo: nothingToUndo,
}, {
	ID: "controller-role", Scope: Revert, Documented: true, Name: "the controllers and their znodes", Actions: actions{plan.RevertZnodes, plan.Disable},
	What: "The controllers are disabled, and `/controller` and `/migration` are deleted.",
	When: "Revert to `initial`", Why: "A broker becomes the controller again.", Undo: "Migrate again.",
}, {
	ID: "archives", Scope: Revert, Name: "archives of the controllers' log directories", Actions: actions{plan.Archive},
	What: "The controllers' log directories are renamed to `*.migrator-reverted-*`.",
	When: "Revert to `initial`", Why: "A controller that starts by accident cannot take over.", Undo: "Delete the archives.",
}, {
	ID: "epochs", Scope: Revert, Name: "raised epochs and removed quotas in ZooKeeper, where needed", Actions: actions{plan.RevertZnodes},
	What: "`/controller_epoch` and the epochs of partition states are raised, and removed quotas are cleared.",
	When: "Revert to `initial`, where needed", Why: "The brokers would reject the new controller (KAFKA-20488), or enforce a removed quota.", Undo: nothingToUndo,
}, {
	ID: "controller-setup", Scope: OnRequest, Name: "the controllers' units, files and directories",
	What: "A systemd unit, its log4j and environment files, copies of the broker's temporary files, directories and a symlink are created on each controller host, and systemd is reloaded.",
	When: "[`migrator node install`](../nodes.md#install-the-controllers)", Why: "The plan `initial` starts that unit.",
	Undo: "Delete the paths that the command lists. With `--replace`, the previous file is kept as `FILE.migrator-HASH.bak`.",
}, {
	ID: "topic-ids", Scope: OnRequest, Name: "lost topic IDs in ZooKeeper",
	What: "`topic_id` is written back to a topic's znode.",
	When: "`migrator migration repair`", Why: "Kafka would assign an ID that the replicas reject.", Undo: nothingToUndo,
}, {
	ID: "direct-configs", Scope: OnRequest, Name: "configs that a tool has changed only in ZooKeeper",
	What: "A topic's or broker's dynamic configs get the values in ZooKeeper.",
	When: "`migrator migration repair`", Why: "The next controller failover would discard those values.",
	Undo: "Set the previous values, which the plan shows.",
}, {
	ID: "software", Scope: OnRequest, Documented: true, Name: "Kafka's binaries", Actions: actions{plan.Install},
	What: "A Kafka version is installed.",
	When: "With [`software`](../journey.md)", Why: "The migration needs Kafka 3.9.",
	Undo: "A revert, until the plan `protocol` (to 3.9), or `features` or `dynamic-quorum` (to 4.x).",
}, {
	ID: "features", Scope: OnRequest, Documented: true, Name: "feature levels", Actions: actions{plan.RaiseFeature},
	What: "`metadata.version` and other feature levels are raised.",
	When: "With `software`", Why: "They complete an upgrade.", Undo: "Nothing: this is permanent.",
}, {
	ID: "request-logger", Scope: OnRequest, Temporary: true, Name: "the level of the brokers' request logger", Actions: actions{plan.LogOldRequests, plan.RestoreLogLevels},
	What: "The level of `kafka.request.logger` on the brokers",
	When: "Before the upgrade to 4.x", Why: "It shows the clients that 4.x would reject.",
	Undo: "The same plan, also if it is abandoned. It is also restored after 16 MiB of output, and when the service stops.",
}, {
	ID: "zookeeper", Scope: OnRequest, Documented: true, Name: "the ZooKeeper servers", Actions: actions{plan.StopZooKeeper},
	What: "The ZooKeeper servers are stopped.",
	When: "`retire`", Why: "Kafka no longer uses them.", Undo: "Start them.",
}, {
	ID: "members", Scope: OnRequest, Name: "a broker's meta.properties or registration", Actions: actions{plan.CreateMeta, plan.ConvertMeta, plan.Unregister},
	What: "A broker's `meta.properties` is written, or the broker is unregistered.",
	When: "[`migrator node`](../brokers.md)", Why: "A broker joins or leaves during the migration.", Undo: "The opposite command.",
}, {
	ID: "trials", Scope: OnRequest, Temporary: true, Name: "trial containers and Kubernetes objects",
	What: "Trial containers and pods, and the Secrets `migrator-*`",
	When: "With [containers](../containers.md) or [Kubernetes](../kubernetes.md)", Why: "They test and deliver a node's file.", Undo: "A trial is deleted when it ends. Delete the brokers' Secret after the hand-back; the controllers keep theirs.",
}, {
	ID: "helm-history", Scope: OnRequest, Name: "the history of a Helm release",
	What: "The older revisions of the brokers' Helm release are moved to the Secrets `migrator-RELEASE-revision-N`.",
	When: "[`node-release`](../kubernetes.md#return-the-statefulset-to-the-chart) after `finalize`", Why: "A rollback to them would take every partition offline.", Undo: "[Restore a revision](../reference/deployments.md#restore-an-archived-revision), or delete these Secrets.",
}, {
	ID: "quorum-plans", Scope: OnRequest, Name: "the controllers' metadata logs and voter lists",
	What: "Metadata logs are copied or moved aside, voter lists are edited, and nodes restart.",
	When: "[`migrator quorum`](../quorum.md) plans", Why: "They repair a quorum.", Undo: "Each plan names its backups.",
}, {
	ID: "restore", Scope: OnRequest, Name: "restored znodes",
	What: "Znodes are written from a backup.",
	When: "[`migrator backup restore`](../backup.md)", Why: "ZooKeeper has lost or changed them.", Undo: "Restore a later backup.",
}, {
	ID: "churn", Scope: OnRequest, Temporary: true, Name: "a rehearsal's topics, ACLs, quotas and users",
	What: "Topics, ACLs, quotas and users named `migrator-churn-*`",
	When: "A [rehearsal](../rehearsal.md)", Why: "They exercise dual write.", Undo: "The rehearsal deletes them.",
}}
