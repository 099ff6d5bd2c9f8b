package noderead

// Line is a message of Kafka's that people search for as they find it in a log: what
// it means in a migration, and what to do.
type Line struct {
	Kind  Kind
	Text  string
	Means string
	Do    string
}

// Lines explain each kind of message that is no good news, those that come while the
// controllers start first, then the copy, the brokers, the failovers and the ways back.
func Lines() []Line {
	return []Line{
		{StartRace, "Should not have ZK migrations enabled on a cluster running metadata.version 3.0-IV1",
			"A controller lost the lead of a fresh quorum before its first records were safe, and died. A race in Kafka.", "Start it again. migrator does so, once."},
		{NotMigratable, "Should not have ZK migrations enabled on a cluster that was created in KRaft mode",
			"The controllers first ran without the migration flag: their log belongs to a cluster of its own.", "Stop them, move their folders aside, and provision them anew with the flag."},
		{NotMigratable, "The bootstrap metadata.version 3.3-IV3 does not support ZK migrations",
			"The controllers were formatted with too old a version.", "Format them with the brokers' inter.broker.protocol.version, 3.6 or newer."},
		{ActivatedNone, "Performing controller activation. The metadata log appears to be empty. Setting the ZK migration state to NONE",
			"A controller without the flag `zookeeper.metadata.migration.enable` founded the quorum. It will never migrate.", "As above: move the folders aside, and begin with the flag."},
		{ListenerMissing, "End point with listener name REPLICATION not found for broker 1",
			"The controllers' `inter.broker.listener.name` is no listener of the brokers.", "Give the controllers the name that the brokers' files have."},

		{Refused, "Unable to register broker 1 because the controller returned error UNSUPPORTED_VERSION",
			"The controllers' metadata version is another than this broker's inter.broker.protocol.version.", "`migrator revert NAME --to initial`, one version on all brokers, begin again."},
		{Refused, "registerBroker: event failed with BrokerIdNotRegisteredException in 98 microseconds. Exception message: Controller does not support registering ZK brokers",
			"The migration was finalized, or never begun, while this broker still runs on ZooKeeper.", "Look at the controllers' flag. After the end a broker must run in KRaft mode."},
		{RegistrationGivenUp, "Shutting down because we were unable to register with the controller quorum",
			"No controller took this broker in KRaft mode.", "The active controller's log has the reason: `registerBroker: event failed`."},
		{WaitsForControllers, "Still waiting for all controller nodes ready to begin the migration. Not ready due to: No registration found for controller 3001",
			"A controller is down, not registered, or runs without the flag.", "Start it, or correct its file."},
		{WaitsForBrokers, "Still waiting for ZK brokers [9] found in metadata to register with KRaft",
			"The copy needs every broker that an assignment names in migration mode, the dead ones too.", "Nothing, while `load` has yet to restart it. If it is dead: start it, or move its partitions to others."},
		{WaitsForBrokers, "No brokers are known to KRaft, waiting for brokers to register",
			"No broker runs in migration mode yet.", "Nothing, while they are being restarted."},
		{WithoutTransactions, "Caution! Enabled ZooKeeper migration without metadata transactions support",
			"A controller that fails in the middle of the copy would leave half of it.", "Raise inter.broker.protocol.version to 3.6-IV1 or newer first."},

		{CopyAborted, "Aborting the metadata migration from ZooKeeper to KRaft",
			"The copy failed; the cause stands above this line. ZooKeeper still rules.", "Mend the cause, restart that controller. Or `migrator revert NAME --to initial`."},
		{CopyReadError, "Error in topic consumer. Topic was orders",
			"A znode cannot be understood.", "`migrator preflight` names it."},
		{PendingDeletes, "Found 2 pending topic deletions",
			"Topics are still being deleted; the copy waits.", "Start the brokers that hold them, or see why they do not delete."},
		{ImageBehind, "Ignoring image which does not contain a superset of the metadata in ZK",
			"For a moment it is harmless. If it repeats, `/migration` is left over from an earlier migration, and after some minutes **every topic is deleted from ZooKeeper**.", "If it repeats: stop all controllers at once, then `migrator revert NAME --to initial`."},

		{DynamicDropped, "Cluster default configs could not be applied",
			"The broker refused one dynamic setting at its start, and with it all of them: it would delete records by the retention of its file.", "migrator stops it. Correct the setting that is named, through another broker; `migrator retry`."},
		{DynamicDropped, "Per-broker configs of 12 could not be applied",
			"The same, of this broker's own dynamic settings.", "As above."},
		{ChannelDied, "[zk-broker-2-to-controller-alter-partition-channel-manager]: Error due to",
			"With `A metric named ... already exists`: the broker no longer tells the controller which replicas are in sync. A race in Kafka 3.9.", "Restart this broker, not the one whose replicas are missing."},
		{ShutdownTimedOut, "Proceeding to do an unclean shutdown as all the controlled shutdown attempts failed",
			"The broker went without handing its partitions over.", "See why no controller answered it. Its next start may take long."},
		{SessionLeft, "Error while creating ephemeral at /brokers/ids/3, node already exists",
			"The broker was killed, and ZooKeeper still has its earlier session.", "Start it again after `zookeeper.session.timeout.ms`. migrator does so, once."},
		{LogDirFailed, "Shutdown broker because some log directory has failed",
			"A disk is broken. In migration mode one is enough to stop the broker.", "Repair or replace it, start the broker."},
		{StrayFound, "found 2 stray partition(s)",
			"The broker has replicas that the controller does not know.", "Look at the folders ending in `-stray` before you delete them."},

		{MigrationFault, "Encountered zk migration fault",
			"Kafka did not write a change to ZooKeeper, such as the removal of a client's last quota.", "Restart the active controller: the next one writes what is missing. `migrator audit NAME` shows it."},
		{ControllerFault, "Encountered quorum controller fault",
			"The active controller failed at a request it did not foresee, and gave up the lead.", "Read the exception below it. If it comes back, the next one fails at the same."},
		{FatalFault, "Encountered fatal fault", "The process ends.", "Read the exception below it."},
		{StateDisagrees, "KRaft controller indicates an active migration, but the ZK state does not",
			"`/migration` was changed or deleted under a running migration.", "Restart no controller; `migrator revert NAME --to initial`."},
		{DriverBroken, "Invalid transition in migration driver", "The part of the controller that writes to ZooKeeper stands still.", "Restart that controller."},
		{ZKFenced, "Conditional update on KRaft Migration ZNode failed",
			"Another controller writes to ZooKeeper. Once at a failover it is normal.", "If it repeats, look for controllers of an earlier try, and stop them."},
		{ZKErrorWillRetry, "Encountered ZooKeeper error during event PollEvent. Will retry", "ZooKeeper did not answer.", "Look at the ensemble."},
		{ClaimFailed, "Unable to claim leadership", "The controller could not take `/controller` in ZooKeeper.", "Look whether ZooKeeper answers, and what its ACLs allow."},

		{EpochTooHigh, "Leader and isr path written by another controller",
			"After a way back, the ZooKeeper controller has a lower epoch than KRaft had: it elects no leaders (KAFKA-20488).", "migrator raises the epoch beforehand. By hand: delete `/controller`, until the epoch is high enough."},
		{ElectionFailed, "StateChangeFailedException", "A partition got no leader: none of its replicas in sync lives.", "Start those brokers. With one replica it is normal during a restart."},

		{FatalStart, "Fatal error during KafkaServer startup. Prepare to shutdown", "The node does not start.", "Read the exception below it."},
		{FatalExit, "Exiting Kafka due to fatal exception", "The process ended.", "Read the exception below it."},
		{OutOfMemory, "java.lang.OutOfMemoryError", "The heap is too small: in KRaft mode each broker holds all metadata.", "Raise `KAFKA_HEAP_OPTS`, start it again."},
	}
}
