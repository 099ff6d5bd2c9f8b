package configgen

import (
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

// Differences returns all known differences, based on the Kafka 3.9.2 source. An unlisted config
// behaves the same in both modes, is handled by the generated files, or has its own finding.
func Differences() []Difference {
	return slices.Concat(controllerDifferences(), reporterDifferences(), brokerDifferences(), dynamicDifferences())
}

// controllerDifferences lists the changes that take effect once a KRaft controller is active.
func controllerDifferences() []Difference {
	const session, rebalance, socket = "broker.session.timeout.ms", "auto.leader.rebalance.enable", "controller.socket.timeout.ms"
	return []Difference{
		{Keys: []string{"zookeeper.session.timeout.ms"}, Mode: cluster.ZKMigrating, Lost: true, Answers: []string{session}, when: greaterThan(18_000),
			Says:   "the controllers use " + session + " instead (default 9 s), and a broker that pauses for longer, for example during garbage collection or a VM snapshot, loses its partition leadership",
			Do:     "if your brokers can pause that long, " + controllerRemedy(session, "VALUE"),
			Source: "Kafka 3.9 ControllerServer"},
		{Keys: []string{"leader.imbalance.per.broker.percentage"}, Mode: cluster.ZKMigrating, Answers: []string{rebalance}, when: hasRaisedImbalanceThreshold,
			Says:   unreadPercentage + ", and move each partition back to its preferred leader at the next check",
			Do:     "to keep leaders where they are, " + controllerRemedy(rebalance, `"false"`),
			Source: sourcePercentage},
		{Keys: []string{socket}, Mode: cluster.ZKMigrating, Answers: []string{socket}, when: greaterThan(30_000),
			Says:   "until the last broker is in KRaft mode, the controllers use their own timeout for requests to brokers (default 30 s)",
			Do:     "if your brokers can take that long to respond, " + controllerRemedy(socket, "VALUE"),
			Source: "Kafka 3.9 MigrationPropagator, ControllerChannelManager"},
		{Keys: []string{session}, Mode: cluster.ZKMigrating, Answers: []string{session},
			Says: "only controllers use it, and it is not copied to them", Do: controllerRemedy(session, "VALUE"), Source: "Kafka 3.9 ControllerServer"},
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

// reporterDifferences covers metrics reporters, because controller metrics move from a broker to
// the KRaft controllers.
func reporterDifferences() []Difference {
	var out []Difference
	for _, key := range []string{"kafka.metrics.reporters", "metric.reporters"} {
		out = append(out, Difference{Keys: []string{key}, Mode: cluster.ZKMigrating, Answers: []string{key}, when: reportsControllerMetrics,
			Says:   "the active controller no longer runs on a broker, and this reporter is not copied to the new controllers",
			Do:     controllerRemedy(key, "VALUE") + " together with the reporter's own configs, and install its JAR on the controllers",
			Source: "Kafka 3.9 ControllerServer, KafkaRaftServer"})
	}
	return out
}

// reportsControllerMetrics ignores Cruise Control's reporter, which sends only the load of brokers.
func reportsControllerMetrics(doc *Document, value string) bool {
	others := slices.DeleteFunc(list(value), func(class string) bool { return strings.HasSuffix(class, ".CruiseControlMetricsReporter") })
	return hasThirdPartyClass(doc, strings.Join(others, ","))
}

// Controllers get leader.imbalance.per.broker.percentage with the other rebalancing configs, but ignore it.
const (
	unreadPercentage = "KRaft controllers ignore it"
	sourcePercentage = "Kafka 3.9 ReplicationControlManager"
)

func hasRaisedImbalanceThreshold(doc *Document, value string) bool {
	on, written := doc.Value("auto.leader.rebalance.enable")
	return greaterThan(10)(doc, value) && (!written || !strings.EqualFold(strings.TrimSpace(on), "false"))
}

// brokerDifferences lists the configs that KRaft brokers interpret differently.
func brokerDifferences() []Difference {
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

// dynamicDifferences lists dynamic configs that are lost at a restart or ignored by the
// controllers. KafkaConfig in 3.9 reads some configs only once, from the file. A ZooKeeper-mode
// broker loads its dynamic configs before it creates the components that use them, so these
// components see no change and keep the file's value.
func dynamicDifferences() []Difference {
	const lostAtRestart = "in ZooKeeper mode, this dynamic value is lost at a restart: the broker still reports it but uses the value from its file"
	const addToFile = "add {key: KEY, value: VALUE} to the broker's `settings` in migrations.yaml"
	return []Difference{
		{Keys: []string{"max.connections.per.ip", "max.connections.per.ip.overrides"}, Mode: cluster.ZKMigrating, Lost: true, Dynamic: true,
			Says: lostAtRestart, Do: addToFile, Source: "Kafka 3.9 SocketServer, KafkaConfig"},
		{Keys: []string{"log.cleaner.threads", "log.cleaner.dedupe.buffer.size", "log.cleaner.io.buffer.size", "log.cleaner.io.buffer.load.factor",
			"log.cleaner.io.max.bytes.per.second", "log.cleaner.backoff.ms"}, Mode: cluster.ZKMigrating, Dynamic: true,
			Says: lostAtRestart, Do: addToFile, Source: "Kafka 3.9 LogCleaner, KafkaConfig"},
		{Keys: []string{"unclean.leader.election.enable"}, Mode: cluster.ZKMigrating, Lost: true, Dynamic: true, from: isPerBroker,
			Says:   "the controllers apply it, using their own file and the cluster-wide default",
			Do:     "set the value for all brokers with kafka-configs.sh --entity-type brokers --entity-default, or set it per topic",
			Source: "Kafka 3.9 ConfigurationControlManager"},
	}
}
