package simcluster

import (
	"fmt"

	"migrator/internal/kafka/cluster"
)

// previousState maps each migration state to its predecessor.
var previousState = map[cluster.MigrationState]cluster.MigrationState{
	cluster.StateNone: cluster.StateNone, cluster.StatePreMigration: cluster.StateNone,
	cluster.StateMigration: cluster.StatePreMigration, cluster.StatePostMigration: cluster.StateMigration,
}

// render formats a server log entry as Kafka prints it.
func (ln line) render(n *node) []string {
	one := func(format string, args ...any) []string { return []string{fmt.Sprintf(format, args...)} }
	server := "KafkaServer"
	switch {
	case !n.broker():
		server = "ControllerServer"
	case ln.mode == cluster.KRaft:
		server = "BrokerServer"
	}
	switch ln.kind {
	case lineStarting:
		if server == "KafkaServer" {
			return one("INFO starting (kafka.server.KafkaServer)")
		}
		return one("INFO [%s id=%d] Starting %s (kafka.server.%s)", server, n.ID, n.Role, server)
	case lineStarted:
		if server == "KafkaServer" {
			return one("INFO [KafkaServer id=%d] started (kafka.server.KafkaServer)", n.ID)
		}
		return one("INFO [KafkaRaftServer nodeId=%d] Kafka Server started (kafka.server.KafkaRaftServer)", n.ID)
	case lineStopping:
		return one("INFO [%s id=%d] shutting down (kafka.server.%s)", server, n.ID, server)
	case lineShutDown:
		last := one("INFO App info kafka.server for %d unregistered (org.apache.kafka.common.utils.AppInfoParser)", n.ID)
		if n.broker() {
			last = append(last, fmt.Sprintf("INFO [%s id=%d] shut down completed (kafka.server.%s)", server, n.ID, server))
		}
		return last
	case lineState:
		return one("INFO [QuorumController id=%d] Replayed a ZkMigrationStateRecord changing the migration state from %s to %s. (org.apache.kafka.controller.FeatureControlManager)", n.ID, previousState[ln.state], ln.state)
	case lineCopyDone:
		return []string{fmt.Sprintf("INFO [KRaftMigrationDriver id=%d] Completed migration of metadata from ZooKeeper to KRaft. (org.apache.kafka.metadata.migration.KRaftMigrationDriver)", n.ID),
			fmt.Sprintf("INFO [KRaftMigrationDriver id=%d] Finished initial migration of ZK metadata to KRaft in 1595794 ns. (org.apache.kafka.metadata.migration.KRaftMigrationDriver)", n.ID)}
	case lineRefused:
		return one("INFO [BrokerLifecycleManager id=%d isZkBroker=true] Unable to register broker %d because the controller returned error %s (kafka.server.BrokerLifecycleManager)", n.ID, n.ID, ln.text)
	case lineFrozen:
		return one("ERROR [%s-channel-manager]: Error due to (kafka.server.NodeToControllerRequestThread)", ln.text)
	case lineLoaded:
		return one("INFO Completed load of Log(dir=/data/orders-0, topic=orders, partition=0) with 1 segments in 20000ms (kafka.log.LogManager)")
	case lineDropped:
		return one("ERROR %s (kafka.server.DynamicBrokerConfig)", ln.text)
	case lineFault:
		return one("ERROR Encountered quorum controller fault: %s (org.apache.kafka.server.fault.LoggingFaultHandler)", ln.text)
	default: // a fatal error
		return one("ERROR Exiting Kafka due to fatal exception: %s (kafka.Kafka$)", ln.text)
	}
}
