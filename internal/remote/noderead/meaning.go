package noderead

// Line documents a Kafka log message: its searchable text, its meaning during a migration, and the
// remedy.
type Line struct {
	Kind  Kind
	Text  string
	Means string
	Do    string
}

// Lines explains each kind of message that can indicate a problem, in this order: controller
// startup, metadata migration, brokers, failovers and reverts.
func Lines() []Line {
	return []Line{
		{StartRace, "Should not have ZK migrations enabled on a cluster running metadata.version 3.0-IV1",
			"A controller lost the leadership of a new quorum before its first metadata records were committed, and exited. This is a race condition in Kafka.", "Start it again. migrator does this once automatically."},
		{NotMigratable, "Should not have ZK migrations enabled on a cluster that was created in KRaft mode",
			"The controllers first started with migration disabled, so their metadata log belongs to a separate KRaft cluster.", "Only if no broker has ever run in KRaft mode with this log: stop them, move their log directories aside, and provision them again with migration enabled."},
		{NotMigratable, "The bootstrap metadata.version 3.3-IV3 does not support ZK migrations",
			"The controllers were formatted with a metadata.version that is too old.", "Format them with the brokers' inter.broker.protocol.version, 3.6 or newer."},
		{ActivatedNone, "Performing controller activation. The metadata log appears to be empty. Setting the ZK migration state to NONE",
			"The quorum was formed by a controller without `zookeeper.metadata.migration.enable`, so it can never migrate.", "Stop the controllers, move their log directories aside, and provision them again with migration enabled."},
		{ListenerMissing, "End point with listener name REPLICATION not found for broker 1",
			"The controllers' `inter.broker.listener.name` is not a listener of the brokers.", "Set the same name on the controllers as in the brokers' properties files."},

		{Refused, "Unable to register broker 1 because the controller returned error UNSUPPORTED_VERSION",
			"The controllers' metadata.version differs from this broker's inter.broker.protocol.version.", "Run `migrator revert --to initial`, set the same version on all brokers, and start again."},
		{Refused, "registerBroker: event failed with BrokerIdNotRegisteredException in 98 microseconds. Exception message: Controller does not support registering ZK brokers",
			"The migration is finalized or was never started, but this broker still uses ZooKeeper.", "Check `zookeeper.metadata.migration.enable` on the controllers. After finalization, every broker must run in KRaft mode."},
		{RegistrationGivenUp, "Shutting down because we were unable to register with the controller quorum",
			"No controller accepted this broker's registration.", "Search the active controller's server log for `registerBroker: event failed`."},
		{WaitsForControllers, "Still waiting for all controller nodes ready to begin the migration. Not ready due to: No registration found for controller 3001",
			"A controller is down, not registered, or running with migration disabled.", "Start it, or correct its properties file."},
		{WaitsForBrokers, "Still waiting for ZK brokers [9] found in metadata to register with KRaft",
			"The metadata migration waits until every broker in a replica assignment, including dead ones, is in migration mode.", "No action is needed if `load` has not restarted the broker yet, or for broker 2147483647, with which migrator holds the takeover. If another broker is dead, start it or reassign its partitions."},
		{WaitsForBrokers, "No brokers are known to KRaft, waiting for brokers to register",
			"No broker is running in migration mode yet.", "No action is needed during the rolling restart."},
		{WithoutTransactions, "Caution! Enabled ZooKeeper migration without metadata transactions support",
			"If a controller fails during the metadata migration, it leaves the migration half done.", "Raise inter.broker.protocol.version to 3.6-IV1 or newer first."},

		{CopyAborted, "Aborting the metadata migration from ZooKeeper to KRaft",
			"The metadata migration failed, and the cause is logged above this line. ZooKeeper is still authoritative.", "Fix the cause and restart that controller, or run `migrator revert --to initial`."},
		{CopyReadError, "Error in topic consumer. Topic was orders",
			"A znode cannot be parsed.", "Run `migrator preflight` to identify it."},
		{PendingDeletes, "Found 2 pending topic deletions",
			"Topic deletions are pending, and the metadata migration is waiting.", "Start the brokers that hold those topics, or find out why the deletion is stuck."},
		{ImageBehind, "Ignoring image which does not contain a superset of the metadata in ZK",
			"This is harmless if it appears briefly, or right after `Completed migration of metadata`, where it repeats while the controller loads the migrated metadata. If it keeps repeating at any other time, `/migration` is left over from an earlier migration, and within minutes **every topic is deleted from ZooKeeper**.", "In that case, or if the gate `migration-is-ours` fails, stop all controllers immediately, then run `migrator revert --to initial`."},

		{DynamicDropped, "Cluster default configs could not be applied",
			"The broker rejected one dynamic config at startup and discarded all of them. It would delete records according to the retention in its properties file.", "migrator stops the broker. Correct the named config through another broker, then run `migrator retry`."},
		{DynamicDropped, "Per-broker configs of 12 could not be applied",
			"The broker discarded its per-broker dynamic configs, with the same risk of deleting records.", "migrator stops the broker. Correct the named config, then run `migrator retry`."},
		{ChannelDied, "[zk-broker-2-to-controller-alter-partition-channel-manager]: Error due to",
			"Together with `A metric named ... already exists`: the broker no longer reports ISR changes to the controller. This is a race condition in Kafka 3.9.", "Restart this broker with `migrator node restart`, not the one whose replicas are out of the ISR."},
		{ISRChangeRefused, "[Partition orders-2 broker=3] Failed to alter partition to PendingExpandIsr(...) since the controller rejected the request with OPERATION_NOT_ATTEMPTED",
			"The leader still awaits the response to an earlier ISR change. Kafka 3.9 can lose that request when the broker switches between ZooKeeper and KRaft controllers.", "If it repeats for a minute while the controller is healthy, restart this broker with `migrator node restart`, not the one that is out of the ISR."},
		{ShutdownTimedOut, "Proceeding to do an unclean shutdown as all the controlled shutdown attempts failed",
			"The broker stopped without handing over its partition leadership.", "Find out why no controller responded. The broker's next start may be slow."},
		{SessionLeft, "Error while creating ephemeral at /brokers/ids/3, node already exists",
			"The broker was killed, and its previous ZooKeeper session has not expired yet.", "Start it again after `zookeeper.session.timeout.ms`. migrator does this once automatically."},
		{LogDirFailed, "Shutdown broker because some log directory has failed",
			"A disk has failed. In migration mode, one failed disk stops the broker.", "Repair or replace the disk, then start the broker. If it is the last in-sync replica of a partition, do not start it with an empty disk, because the other replicas would delete their data (see MIG274)."},
		{StrayFound, "found 2 stray partition(s)",
			"The broker has replicas that the controller does not know about.", "Check the directories that end in `-stray` before you delete them."},

		{MigrationFault, "Encountered zk migration fault",
			"Kafka did not write a change to ZooKeeper, such as the removal of a client's last quota.", "Restart the active controller with `migrator node restart`; its successor writes the missing changes. `migrator migration compare` shows the differences."},
		{ControllerFault, "Encountered quorum controller fault",
			"The active controller hit an unexpected error and resigned.", "Read the exception after this line. If the cause persists, the next active controller fails in the same way."},
		{FatalFault, "Encountered fatal fault", "The process exits.", "Read the exception after this line."},
		{StateDisagrees, "KRaft controller indicates an active migration, but the ZK state does not",
			"`/migration` was changed or deleted during the migration.", "Do not restart any controller. Run `migrator revert --to initial`."},
		{DriverBroken, "Invalid transition in migration driver", "The controller's migration driver, which writes to ZooKeeper, has stalled.", "Restart that controller with `migrator node restart`."},
		{ZKFenced, "Conditional update on KRaft Migration ZNode failed",
			"Another controller is writing to ZooKeeper, or this one lost its ZooKeeper connection during a write. A single occurrence during a failover is normal.", "If it repeats, stop any controllers from an earlier attempt. If there are none, restart the active controller with `migrator node restart`."},
		{ZKErrorWillRetry, "Encountered ZooKeeper error during event PollEvent. Will retry", "ZooKeeper did not respond.", "Check the ZooKeeper ensemble."},
		{ClaimFailed, "Unable to claim leadership", "The controller could not claim `/controller` in ZooKeeper.", "Check that ZooKeeper is reachable and that its ACLs allow the write."},

		{EpochTooHigh, "Leader and isr path written by another controller",
			"After a revert, the ZooKeeper-mode controller has a lower epoch than the KRaft controller had, so it cannot elect leaders (KAFKA-20488).", "migrator raises the epoch in advance. Manually: delete `/controller` repeatedly until the epoch is high enough."},
		{ElectionFailed, "StateChangeFailedException", "A partition has no leader, because none of its in-sync replicas is running.", "Start those brokers. For a partition with one replica, this is normal during a restart, and for `__migrator_hold` during the plan load."},

		{FatalStart, "Fatal error during KafkaServer startup. Prepare to shutdown", "The node fails to start.", "Read the exception after this line."},
		{FatalExit, "Exiting Kafka due to fatal exception", "The process has exited.", "Read the exception after this line."},
		{OutOfMemory, "java.lang.OutOfMemoryError", "The heap is too small. In KRaft mode, each broker keeps all metadata in memory.", "Raise `KAFKA_HEAP_OPTS` and start the node again."},
	}
}
