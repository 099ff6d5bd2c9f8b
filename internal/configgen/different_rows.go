package configgen

import (
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

// Differences is the table, by what Kafka 3.9.2's source reads. A setting without
// a row counts alike in both modes, or the files of a plan see to it, or a
// finding of its own speaks of it.
func Differences() []Difference {
	return slices.Concat(onControllers(), ofReporters(), onBrokers(), besideFiles())
}

// onControllers are decided by controllers as soon as they lead.
func onControllers() []Difference {
	const session, rebalance, socket = "broker.session.timeout.ms", "auto.leader.rebalance.enable", "controller.socket.timeout.ms"
	return []Difference{
		{Keys: []string{"zookeeper.session.timeout.ms"}, Mode: cluster.ZKMigrating, Lost: true, Answers: []string{session}, when: above(18_000),
			Says:   "the controllers use " + session + " instead (default 9 s), and a broker that pauses for longer, for example during garbage collection or a VM snapshot, loses its partition leadership",
			Do:     "if your brokers can pause that long, " + toControllers(session, "VALUE"),
			Source: "Kafka 3.9 ControllerServer"},
		{Keys: []string{"leader.imbalance.per.broker.percentage"}, Mode: cluster.ZKMigrating, Answers: []string{rebalance}, when: rebalances,
			Says:   unreadPercentage + ", and move each partition back to its preferred leader at the next check",
			Do:     "to keep leaders where they are, " + toControllers(rebalance, `"false"`),
			Source: sourcePercentage},
		{Keys: []string{socket}, Mode: cluster.ZKMigrating, Answers: []string{socket}, when: above(30_000),
			Says:   "until the last broker is in KRaft mode, the controllers use their own timeout for requests to brokers (default 30 s)",
			Do:     "if your brokers can take that long to respond, " + toControllers(socket, "VALUE"),
			Source: "Kafka 3.9 MigrationPropagator, ControllerChannelManager"},
		{Keys: []string{session}, Mode: cluster.ZKMigrating, Answers: []string{session},
			Says: "only controllers use it, and it is not copied to them", Do: toControllers(session, "VALUE"), Source: "Kafka 3.9 ControllerServer"},
		{Keys: []string{"controlled.shutdown.max.retries", "controlled.shutdown.retry.backoff.ms"}, Mode: cluster.ZKMigrating,
			Says:   "it is ignored once a KRaft controller is active: a stopping broker waits up to five minutes for its leadership to move",
			Do:     "make the brokers' stop timeout longer than that",
			Source: "Kafka 3.9 KafkaServer, BrokerServer"},
		{Keys: []string{"password.encoder.secret"}, Mode: cluster.ZKMigrating,
			Says:   "KRaft does not encrypt passwords: dynamic password configs are stored in plain text in the metadata log on every node",
			Do:     "restrict access to the metadata log directories and their backups, or keep the passwords in files",
			Source: "Kafka 3.9 ZkConfigMigrationClient, DynamicBrokerConfig"},
	}
}

// ofReporters: what one broker measured as the controller others measure then.
func ofReporters() []Difference {
	var out []Difference
	for _, key := range []string{"kafka.metrics.reporters", "metric.reporters"} {
		out = append(out, Difference{Keys: []string{key}, Mode: cluster.ZKMigrating, Answers: []string{key}, when: isForeignKey,
			Says:   "the active controller no longer runs on a broker, and this reporter is not copied to the new controllers",
			Do:     toControllers(key, "VALUE") + " together with the reporter's own configs, and install its JAR on the controllers",
			Source: "Kafka 3.9 ControllerServer, KafkaRaftServer"})
	}
	return out
}

// The controllers' files have this key all the same: an earlier release wrote it,
// and a file that a plan was approved with must come out the same.
const (
	unreadPercentage = "KRaft controllers ignore it"
	sourcePercentage = "Kafka 3.9 ReplicationControlManager"
)

func rebalances(doc *Document, value string) bool {
	on, written := doc.Value("auto.leader.rebalance.enable")
	return above(10)(doc, value) && (!written || !strings.EqualFold(strings.TrimSpace(on), "false"))
}

// onBrokers are read by KRaft brokers to another end.
func onBrokers() []Difference {
	return []Difference{
		{Keys: []string{"client.quota.callback.class"}, Mode: cluster.KRaft,
			Says:   "a KRaft broker never calls updateClusterMetadata on this class, so quotas that depend on leader placement are never updated",
			Do:     "ask its vendor whether it supports KRaft mode",
			Source: "Kafka 3.9 KafkaApis, BrokerMetadataPublisher"},
		{Keys: []string{"group.coordinator.new.enable"}, Mode: cluster.KRaft, Lost: true,
			Says:   "it has no effect in ZooKeeper mode, but a KRaft broker would move all consumer groups to the new group coordinator, which is disabled by default in Kafka 3.9",
			Do:     "remove the line",
			Source: "Kafka 3.9 BrokerServer, KIP-848"},
	}
}

// besideFiles are dynamic values that a restart or the controllers pass over.
// KafkaConfig of 3.9 reads some settings once, from the file: a broker in
// ZooKeeper mode has its dynamic ones before it builds what they are for, so
// nothing is a change, and that goes on with the file's value.
func besideFiles() []Difference {
	const forgotten = "in ZooKeeper mode, this dynamic value is lost at a restart: the broker still reports it but uses the value from its file"
	const intoFile = "add {key: KEY, value: VALUE} to the broker's `settings` in migrations.yaml"
	return []Difference{
		{Keys: []string{"max.connections.per.ip", "max.connections.per.ip.overrides"}, Mode: cluster.ZKMigrating, Lost: true, Dynamic: true,
			Says: forgotten, Do: intoFile, Source: "Kafka 3.9 SocketServer, KafkaConfig"},
		{Keys: []string{"log.cleaner.threads", "log.cleaner.dedupe.buffer.size", "log.cleaner.io.buffer.size", "log.cleaner.io.buffer.load.factor",
			"log.cleaner.io.max.bytes.per.second", "log.cleaner.backoff.ms"}, Mode: cluster.ZKMigrating, Dynamic: true,
			Says: forgotten, Do: intoFile, Source: "Kafka 3.9 LogCleaner, KafkaConfig"},
		{Keys: []string{"unclean.leader.election.enable"}, Mode: cluster.ZKMigrating, Lost: true, Dynamic: true, from: ofOneBroker,
			Says:   "the controllers apply it, using their own file and the cluster-wide default",
			Do:     "set the value for all brokers with kafka-configs.sh --entity-type brokers --entity-default, or set it per topic",
			Source: "Kafka 3.9 ConfigurationControlManager"},
	}
}
