package configgen

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// Edit is a change to a properties file that does not change the node's mode.
type Edit string

// Edits for the plans before and after the migration. The empty Edit changes nothing.
const (
	PinProtocol   Edit = "pin-protocol"
	RaiseProtocol Edit = "raise-protocol"
	ForKafka4     Edit = "for-kafka-4"
	FindQuorum    Edit = "find-quorum"
	DropZooKeeper Edit = "drop-zookeeper"
)

// ProtocolKey pins the protocol version of a ZooKeeper-mode broker, regardless of its Kafka
// version.
const ProtocolKey = "inter.broker.protocol.version"

// Edited applies an edit to a node's file. It is idempotent. From s it uses the quorum and
// KafkaVersion, which is the version that the node ran before the upgrade.
func Edited(node cluster.Node, edit Edit, current []byte, s Settings, extra []Setting) (Rendered, error) {
	before, err := Parse(current)
	if err != nil {
		return Rendered{}, fmt.Errorf("properties file of %s: %w", node.Name(), err)
	}
	r := renderer{in: input{node: node, doc: before.clone(), settings: s}, before: before}
	for _, row := range editRows(edit, r.in, extra) {
		if err := r.apply(row); err != nil {
			return Rendered{}, fmt.Errorf("properties file of %s: %w", node.Name(), err)
		}
	}
	r.number()
	return Rendered{File: r.in.doc.Bytes(), Changes: r.changes, Diff: diffLines(before, r.in.doc, r.changes)}, nil
}

func editRows(edit Edit, in input, extra []Setting) []row {
	const upgrading = "Kafka 3.9 documentation, upgrading"
	switch edit {
	case PinProtocol:
		return append(legacyListenerRows(in), row{op: opSet, key: ProtocolKey, own: true, value: text(cluster.Series(in.settings.KafkaVersion)),
			reason: "otherwise the new Kafka version would use its own protocol version, which prevents a revert", source: upgrading})
	case RaiseProtocol:
		return []row{{op: opSet, key: ProtocolKey, when: func(in input) bool { return !usesBridgeProtocol(in.doc, in.settings.KafkaVersion) }, value: text(cluster.Bridge),
			reason: "every broker runs 3.9, and the controllers are formatted with this version", source: upgrading}}
	case ForKafka4:
		// The process must advertise its address before a later plan makes the quorum dynamic.
		return append(kafka4Rows(extra), advertisedRow())
	case FindQuorum:
		return []row{
			advertisedRow(),
			{op: opSet, key: "controller.quorum.bootstrap.servers", value: text(bootstrapServers(in.settings.Quorum.Voters)), reason: "the addresses for discovering the controllers", source: "KIP-853"},
			{op: opRemove, key: "controller.quorum.voters", reason: "the voters are now stored in the metadata log", source: "KIP-853"}}
	case DropZooKeeper:
		keys := slices.DeleteFunc(in.doc.Keys(), func(key string) bool { return !strings.HasPrefix(key, "zookeeper.") })
		return removeEach(keys, row{reason: "ZooKeeper is stopped next", source: manual})
	default:
		return nil
	}
}

// kafka4Rows preserves behavior that 4.x would silently drop. 3.9 interprets the result
// identically, so a revert can keep the file. Operators fix values that 4.x rejects through extra,
// because only migrator may edit the file at this point.
func kafka4Rows(extra []Setting) []row {
	const notes = "Kafka 4.0 upgrade notes"
	var rows []row
	for _, e := range extra {
		_, inKafka3 := configdef.Find(configdef.Broker, e.Key)
		if _, inKafka4 := configdef.Find4(configdef.Broker, e.Key); inKafka4 || !inKafka3 && !strings.Contains(e.Key, "zookeeper.") {
			rows = append(rows, row{op: opSet, key: e.Key, value: text(e.Value), reason: "from this node's `settings`", source: "migrations.yaml"})
		}
	}
	for _, key := range []string{"delegation.token.master.key", "metrics.jmx.whitelist", "metrics.jmx.blacklist"} {
		to := configdef.Successor(key)
		rows = append(rows, row{op: opRename, key: key, to: to, when: func(in input) bool { return !has(in, to) }, reason: "Kafka 4.x uses only this name", source: notes})
	}
	const reporters = "metric.reporters"
	return append(rows, row{op: opSet, key: reporters, reason: "Kafka 4.x no longer adds it automatically, so JMX metrics would stop", source: "KIP-830",
		when: func(in input) bool {
			return has(in, reporters) && !strings.Contains(in.value(reporters), configdef.JMXReporter) && !strings.EqualFold(in.value("auto.include.jmx.reporter"), "false")
		},
		value: func(in input) (string, error) {
			return strings.TrimPrefix(in.value(reporters)+","+configdef.JMXReporter, ","), nil
		}})
}

func usesBridgeProtocol(doc *Document, kafkaVersion string) bool {
	version, _ := effectiveIBP(doc, kafkaVersion) // versions before 3.0 are not recognized
	return strings.HasPrefix(version, cluster.Bridge+"-")
}

// Pinned returns the protocol version that file sets, or "" if it sets none.
func Pinned(file []byte) string {
	doc, err := Parse(file)
	if err != nil {
		return ""
	}
	value, _ := doc.Value(ProtocolKey)
	return strings.TrimSpace(value)
}

// Outgrew reports whether a broker's file sets a protocol version that is newer than kafkaVersion.
func Outgrew(file []byte, kafkaVersion string) bool {
	pinned, ok := cluster.ParseVersion(Pinned(file))
	installed, _ := cluster.ParseVersion(kafkaVersion)
	return ok && !installed.AtLeast(pinned.Major, pinned.Minor)
}

// OldFormat reports whether a message.format.version predates record batches (0.11).
func OldFormat(version string) bool {
	version = strings.TrimSpace(version)
	return strings.HasPrefix(version, "0.") && !strings.HasPrefix(version, "0.11")
}
