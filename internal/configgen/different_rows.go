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
			Says:   "the controllers go by " + session + " instead, 9 s by default, and a broker that is silent for longer, as in a collection of garbage or a snapshot of its machine, loses its leaders",
			Do:     "if brokers do pause that long, " + toControllers(session, "VALUE"),
			Source: "Kafka 3.9 ControllerServer"},
		{Keys: []string{"leader.imbalance.per.broker.percentage"}, Mode: cluster.ZKMigrating, Answers: []string{rebalance}, when: rebalances,
			Says:   unreadPercentage + ", and give each partition back to its preferred leader at the next check",
			Do:     "to keep leaders where they are, " + toControllers(rebalance, `"false"`),
			Source: sourcePercentage},
		{Keys: []string{socket}, Mode: cluster.ZKMigrating, Answers: []string{socket}, when: above(30_000),
			Says:   "until the last broker is in KRaft mode the controllers call brokers with a limit of their own, 30 s by default",
			Do:     "if brokers do take that long to answer, " + toControllers(socket, "VALUE"),
			Source: "Kafka 3.9 MigrationPropagator, ControllerChannelManager"},
		{Keys: []string{session}, Mode: cluster.ZKMigrating, Answers: []string{session},
			Says: "controllers alone read it, and theirs do not get it from here", Do: toControllers(session, "VALUE"), Source: "Kafka 3.9 ControllerServer"},
		{Keys: []string{"controlled.shutdown.max.retries", "controlled.shutdown.retry.backoff.ms"}, Mode: cluster.ZKMigrating,
			Says:   "nobody reads it once KRaft controllers lead: a broker that stops waits until they have moved its leaders, for five minutes at most",
			Do:     "let whatever stops brokers wait longer than that",
			Source: "Kafka 3.9 KafkaServer, BrokerServer"},
		{Keys: []string{"password.encoder.secret"}, Mode: cluster.ZKMigrating,
			Says:   "KRaft mode encodes no password: those of dynamic settings are copied into the metadata log, on every node, as plain text",
			Do:     "see that nobody else reads the folders of that log or their backups, or keep passwords in files",
			Source: "Kafka 3.9 ZkConfigMigrationClient, DynamicBrokerConfig"},
	}
}

// ofReporters: what one broker measured as the controller others measure then.
func ofReporters() []Difference {
	var out []Difference
	for _, key := range []string{"kafka.metrics.reporters", "metric.reporters"} {
		out = append(out, Difference{Keys: []string{key}, Mode: cluster.ZKMigrating, Answers: []string{key}, when: isForeignKey,
			Says:   "the active controller no longer runs on a broker, and the new controllers do not get this reporter",
			Do:     toControllers(key, "VALUE") + " with the settings that it has of its own, and put its jar there",
			Source: "Kafka 3.9 ControllerServer, KafkaRaftServer"})
	}
	return out
}

// The controllers' files have this key all the same: an earlier release wrote it,
// and a file that a plan was approved with must come out the same.
const (
	unreadPercentage = "KRaft controllers do not read it"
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
			Says:   "a KRaft broker never tells the class where leaders are (updateClusterMetadata), so quotas that it divides by them stay as they began",
			Do:     "find out from its maker whether it works in KRaft mode",
			Source: "Kafka 3.9 KafkaApis, BrokerMetadataPublisher"},
		{Keys: []string{"group.coordinator.new.enable"}, Mode: cluster.KRaft, Lost: true,
			Says:   "without effect in ZooKeeper mode; a KRaft broker hands all consumer groups to a new coordinator with it, which Kafka 3.9 leaves off by default",
			Do:     "take the line out",
			Source: "Kafka 3.9 BrokerServer, KIP-848"},
	}
}

// besideFiles are dynamic values that a restart or the controllers pass over.
// KafkaConfig of 3.9 reads some settings once, from the file: a broker in
// ZooKeeper mode has its dynamic ones before it builds what they are for, so
// nothing is a change, and that goes on with the file's value.
func besideFiles() []Difference {
	const forgotten = "ZooKeeper mode forgets this dynamic value at a restart: the broker still reports it, and goes by its file"
	const intoFile = "write {key: KEY, value: VALUE} into the broker's settings in migrations.yaml"
	return []Difference{
		{Keys: []string{"max.connections.per.ip", "max.connections.per.ip.overrides"}, Mode: cluster.ZKMigrating, Lost: true, Dynamic: true,
			Says: forgotten, Do: intoFile, Source: "Kafka 3.9 SocketServer, KafkaConfig"},
		{Keys: []string{"log.cleaner.threads", "log.cleaner.dedupe.buffer.size", "log.cleaner.io.buffer.size", "log.cleaner.io.buffer.load.factor",
			"log.cleaner.io.max.bytes.per.second", "log.cleaner.backoff.ms"}, Mode: cluster.ZKMigrating, Dynamic: true,
			Says: forgotten, Do: intoFile, Source: "Kafka 3.9 LogCleaner, KafkaConfig"},
		{Keys: []string{"unclean.leader.election.enable"}, Mode: cluster.ZKMigrating, Lost: true, Dynamic: true, from: ofOneBroker,
			Says:   "the controllers decide it, and go by their own file and the default of all brokers",
			Do:     "set what you want for all with kafka-configs.sh --entity-type brokers --entity-default, or for each topic",
			Source: "Kafka 3.9 ConfigurationControlManager"},
	}
}
