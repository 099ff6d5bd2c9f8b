package configgen

import (
	"slices"
	"strings"
)

// bitnamiAlias is the config that a variable without the prefix KAFKA_CFG_ sets in Bitnami's
// image. Such an alias overrides the variable with the prefix.
func bitnamiAlias(name string) (key string, ok bool) {
	renamed := map[string]string{"KAFKA_LOGS_DIRS": "log.dirs", "KAFKA_SEGMENT_BYTES": "log.segment.bytes",
		"KAFKA_MAX_MESSAGE_BYTES": "message.max.bytes", "KAFKA_ZOOKEEPER_CONNECT_TIMEOUT_MS": "zookeeper.connection.timeout.ms"}
	if key, ok = renamed[name]; ok {
		return key, true
	}
	key, ok = variableKey(ConfluentPrefix, name)
	return key, ok && slices.Contains(strings.Fields(aliasedKeys), key)
}

const aliasedKeys = `broker.id node.id process.roles controller.quorum.voters zookeeper.connect zookeeper.connection.timeout.ms
listeners advertised.listeners listener.security.protocol.map inter.broker.listener.name ssl.endpoint.identification.algorithm
auto.create.topics.enable delete.topic.enable num.partitions default.replication.factor message.max.bytes
offsets.topic.replication.factor transaction.state.log.replication.factor transaction.state.log.min.isr
log.dirs log.segment.bytes log.message.format.version log.flush.interval.messages log.flush.interval.ms
log.retention.bytes log.retention.hours num.io.threads num.network.threads num.recovery.threads.per.data.dir
socket.send.buffer.bytes socket.receive.buffer.bytes socket.request.max.bytes`
