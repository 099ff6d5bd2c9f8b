package configgen

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// Edit is a change of a file that leaves the node in its mode.
type Edit string

// Edits of the plans before and after the migration. The empty one changes nothing.
const (
	PinProtocol   Edit = "pin-protocol"
	RaiseProtocol Edit = "raise-protocol"
	ForKafka4     Edit = "for-kafka-4"
	FindQuorum    Edit = "find-quorum"
	DropZooKeeper Edit = "drop-zookeeper"
)

// ProtocolKey holds a broker in ZooKeeper mode at a version, whatever its software.
const ProtocolKey = "inter.broker.protocol.version"

// Edited answers a node's file after an edit; a second time changes nothing. Of the
// settings it takes the quorum, and KafkaVersion as what the node ran at the beginning.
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

// kafka4Rows keep what 4.x would lose silently, in words that 3.9 reads alike: a way back
// needs no other file. Extra settings are how people mend what 4.x refuses, for by now
// nobody else may edit the file.
func kafka4Rows(extra []Setting) []row {
	const notes = "Kafka 4.0 upgrade notes"
	var rows []row
	for _, e := range extra {
		_, was := configdef.Find(configdef.Broker, e.Key)
		if _, is := configdef.Find4(configdef.Broker, e.Key); is || !was && !strings.Contains(e.Key, "zookeeper.") {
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
	version, _ := effectiveIBP(doc, kafkaVersion) // one before 3.0 has no name here
	return strings.HasPrefix(version, cluster.Bridge+"-")
}

// Pinned is the protocol version that a file names; empty: none.
func Pinned(file []byte) string {
	doc, err := Parse(file)
	if err != nil {
		return ""
	}
	value, _ := doc.Value(ProtocolKey)
	return strings.TrimSpace(value)
}

// Outgrew says that a broker's file names a protocol version that this software does not know.
func Outgrew(file []byte, kafkaVersion string) bool {
	pinned, ok := cluster.ParseVersion(Pinned(file))
	software, _ := cluster.ParseVersion(kafkaVersion)
	return ok && !software.AtLeast(pinned.Major, pinned.Minor)
}

// OldFormat says that a message.format.version is from before record batches (0.11).
func OldFormat(version string) bool {
	version = strings.TrimSpace(version)
	return strings.HasPrefix(version, "0.") && !strings.HasPrefix(version, "0.11")
}
