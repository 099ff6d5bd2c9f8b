package configgen

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

const (
	opAdd    = "add"
	opSet    = "set"
	opRename = "rename"
	opRemove = "remove"
)

const manual = "Kafka 3.9 documentation, ZooKeeper to KRaft migration"

// row is one line of a mode's table. Rows apply in order, so new keys are
// appended in table order.
type row struct {
	op      string // opSet adds when absent; opRemove and opRename leave an absent key alone
	key     string
	to      string // opRename
	when    func(input) bool
	value   func(input) (string, error)
	own     bool // a value that the file has already is kept
	reason  string
	source  string
	comment string // marks a temporary line in the file

	incidental bool // it depends on the cluster's topic defaults, so a rehearsal need not have set it
}

// input is what a row may look at.
type input struct {
	node     cluster.Node
	doc      *Document
	settings Settings
	extra    []Setting // of migrations.yaml, which win
}

// value is what the file will have of a key that no row after this one sets.
func (in input) value(key string) string {
	value, ok := last(in.extra, key)
	if !ok {
		value, _ = in.doc.Value(key)
	}
	return strings.TrimSpace(value)
}

// table is the list for a role and mode; there is no other place that says
// what a mode means.
func table(role cluster.Role, mode cluster.Mode, s Settings) ([]row, error) {
	switch {
	case role == cluster.Broker && mode == cluster.ZK:
		return brokerZK(), nil
	case role == cluster.Broker && mode == cluster.ZKMigrating:
		return append(brokerZKMigrating(), vendorRows(mode)...), nil
	case role == cluster.Broker && mode == cluster.KRaft:
		return append(brokerKRaft(), vendorRows(mode)...), nil
	case role == cluster.Controller && mode == cluster.KRaftMigrating && s.InUse:
		return controllerMigratingAgain(s), nil
	case role == cluster.Controller && mode == cluster.KRaftMigrating:
		return controllerKRaftMigrating(s), nil
	case role == cluster.Controller && mode == cluster.KRaft:
		return append(controllerKRaft(), resumeRebalancing(s)), nil
	}
	return nil, fmt.Errorf("a %s has no mode %q", bounded(string(role)), bounded(string(mode)))
}

// brokerZK is the last roll of a revert. The map entry and the protocol version
// stay: both are harmless and the version must not change on the way.
func brokerZK() []row {
	const why = "with migration disabled, a ZooKeeper-mode broker rejects KRaft quorum configs"
	return []row{
		{op: opRemove, key: migrationFlag, reason: "the broker leaves migration mode", source: manual + ", reverting"},
		{op: opRemove, key: "controller.quorum.voters", reason: why, source: manual + ", reverting"},
		{op: opRemove, key: "controller.quorum.bootstrap.servers", reason: why, source: manual + ", reverting"},
		{op: opRemove, key: "controller.listener.names", reason: why, source: manual + ", reverting"},
	}
}

func brokerZKMigrating() []row {
	rows := []row{
		{op: opSet, key: "broker.id", when: lacksID, value: ownID,
			reason: "migration mode does not support a generated ID; this ID is from migrations.yaml and must match meta.properties", source: "KAFKA-17543"},
		{op: opSet, key: "broker.id.generation.enable", when: reservedID, value: text("false"),
			reason: "while ID generation is enabled, Kafka rejects a configured ID above reserved.broker.max.id", source: "KAFKA-17543"},
		{op: opSet, key: migrationFlag, value: text("true"), reason: "the broker registers as ready for the migration", source: "KIP-866"},
	}
	rows = append(rows, quorumRows()...)
	return append(rows,
		row{op: opSet, key: "inter.broker.protocol.version", when: otherProtocolVersion,
			value:  func(in input) (string, error) { return in.settings.MetadataVersion, nil },
			reason: "must equal the metadata.version that the controllers are formatted with, or the registration is rejected", source: "KAFKA-14529"})
}

func brokerKRaft() []row {
	const unused = "has no effect in KRaft mode"
	rows := []row{
		{op: opRename, key: "broker.id", to: "node.id", when: func(in input) bool { return !has(in, "node.id") },
			reason: "KRaft requires node.id; the ID is unchanged", source: manual},
		{op: opRemove, key: "broker.id", reason: "replaced by node.id, with the same ID", source: manual},
		{op: opSet, key: "node.id", when: lacksID, value: ownID, reason: "KRaft requires node.id and does not generate one", source: "KAFKA-17543"},
		{op: opSet, key: "process.roles", value: text("broker"), reason: "the node runs as a KRaft broker", source: manual},
	}
	rows = append(rows, quorumRows()...)
	rows = append(rows, removeEach(aclAuthorizerKeys(), row{when: usesACLAuthorizer, reason: "belongs to AclAuthorizer, which the broker no longer uses", source: manual})...)
	rows = append(rows,
		row{op: opSet, key: "authorizer.class.name", when: usesACLAuthorizer, value: text(standardAuthorizer),
			reason: "AclAuthorizer would keep serving outdated ACLs from ZooKeeper, or fail to start", source: manual},
		row{op: opRemove, key: migrationFlag, reason: "with migration enabled, a KRaft broker exits on any log directory failure", source: manual})
	rows = append(rows, removeEach(zooKeeperKeys(), row{reason: "a KRaft broker does not use ZooKeeper", source: manual})...)
	return append(rows,
		row{op: opRemove, key: "inter.broker.protocol.version", reason: "replaced by metadata.version", source: "KIP-778"},
		row{op: opRemove, key: "control.plane.listener.name", reason: "a KRaft broker refuses to start with it; the listener itself remains", source: "KAFKA-17790"},
		row{op: opRemove, key: "broker.id.generation.enable", reason: unused, source: manual},
		row{op: opRemove, key: "reserved.broker.max.id", reason: unused, source: manual},
	)
}

func controllerKRaftMigrating(s Settings) []row {
	rows := []row{
		{op: opSet, key: "process.roles", value: text("controller"), reason: "a dedicated controller", source: manual},
		{op: opRename, key: "broker.id", to: "node.id", when: func(in input) bool { return !has(in, "node.id") }, reason: "KRaft requires node.id", source: manual},
		{op: opRemove, key: "broker.id", reason: "replaced by node.id, with the same ID", source: manual},
		{op: opSet, key: "node.id", value: ownID,
			when: func(in input) bool { return !has(in, "node.id") }, reason: "the controller's ID, distinct from all broker IDs", source: manual},
	}
	rows = append(rows, quorumRows()...)
	rows = append(rows, mechanismRows(s)...)
	rows = append(rows,
		row{op: opSet, key: "listeners", value: controllerListeners, reason: "the controller listener; to bind it to one address, set listeners in migrations.yaml", source: manual},
		row{op: opSet, key: "advertised.listeners", when: bindsToAll, value: controllerAddress,
			reason: "the address at which other nodes reach the controller; Kafka's default is the local hostname", source: "KAFKA-16527"},
		row{op: opRemove, key: "security.inter.broker.protocol", reason: "Kafka accepts either this or inter.broker.listener.name, not both", source: "KAFKA-15670"},
		row{op: opSet, key: "inter.broker.listener.name", value: func(in input) (string, error) { return in.settings.InterBroker.Listener, nil },
			reason: "in hybrid mode, the controller connects to the brokers on this listener", source: "KAFKA-15670"},
	)
	return withTuning(withTopicDefaults(slices.Concat(rows, dualWriteRows(s), carriedRows(s)), s), s)
}

func dualWriteRows(s Settings) []row {
	return []row{
		{op: opSet, key: migrationFlag, value: text("true"), reason: "the controller migrates the metadata from ZooKeeper and then dual-writes to it", source: "KIP-866"},
		{op: opSet, key: "zookeeper.connect", value: text(s.ZooKeeperConnect), reason: "the ensemble to migrate from", source: manual},
	}
}

// controllerMigratingAgain undoes finalize. The values come from the controller's own previous file:
// KRaft brokers have no ZooKeeper configs, and a broker's credentials are not the controller's.
func controllerMigratingAgain(s Settings) []row {
	previous, reason := settingsIn(s.Previous), "as before migration was disabled"
	if s.Previous == nil {
		previous = slices.DeleteFunc(slices.Clone(s.InterBroker.Carried), func(c Setting) bool { return identifies(c.Key) })
		reason = "same as on the brokers"
	}
	rows := dualWriteRows(s)
	for _, key := range append(zooKeeperKeys(), RebalanceIntervalKey) {
		if value, set := last(previous, key); set {
			suspended := key == RebalanceIntervalKey && value == suspendedInterval // finalize has replaced it
			rows = append(rows, row{op: opSet, key: key, own: !suspended, value: text(value), reason: reason, source: "KIP-866"})
		}
	}
	return rows
}

// controllerKRaft is the finalize step. The first controller that becomes
// active without the flag ends the migration, so nothing else changes with it.
func controllerKRaft() []row {
	flag := row{op: opRemove, key: migrationFlag, reason: "a controller with migration disabled finalizes the migration permanently", source: "KIP-866"}
	return append([]row{flag}, removeEach(zooKeeperKeys(), row{reason: "the cluster no longer uses ZooKeeper", source: manual})...)
}

// quorumRows are what every node of the new quorum's cluster needs. The
// controller listener never goes into a broker's listeners.
func quorumRows() []row {
	static := func(in input) bool { return in.settings.Quorum.Mode == StaticQuorum }
	dynamic := func(in input) bool { return in.settings.Quorum.Mode == DynamicQuorum }
	return []row{
		{op: opSet, key: "controller.quorum.voters", when: static, value: func(in input) (string, error) { return voters(in.settings.Quorum.Voters), nil },
			reason: "the voters of the quorum", source: manual},
		{op: opRemove, key: "controller.quorum.bootstrap.servers", when: static, reason: "the quorum is static", source: "KIP-853"},
		{op: opSet, key: "controller.quorum.bootstrap.servers", when: dynamic, value: func(in input) (string, error) { return bootstrapServers(in.settings.Quorum.Voters), nil },
			reason: "the addresses for discovering the controllers", source: "KIP-853"},
		{op: opRemove, key: "controller.quorum.voters", when: dynamic, reason: "the quorum is dynamic", source: "KIP-853"},
		{op: opSet, key: "controller.listener.names", value: func(in input) (string, error) { return in.settings.Quorum.ListenerName, nil },
			reason: "the controller listener", source: manual},
		{op: opSet, key: "listener.security.protocol.map", when: mapLacksListener, value: listenerMap,
			reason: "an explicit map replaces Kafka's default, so it must list every listener", source: "KAFKA-15670"},
		{op: opSet, key: "sasl.mechanism.controller.protocol", when: logsIn, own: true, value: controllerMechanism,
			reason: "the SASL mechanism for connections to the controllers; Kafka's default is GSSAPI", source: manualSASL},
	}
}

const manualSASL = "Kafka 3.9 documentation, authentication using SASL"

// logsIn: the controllers' listener has SASL, and it is known which.
func logsIn(in input) bool {
	mechanism, err := controllerMechanism(in)
	return strings.HasPrefix(in.settings.Quorum.ListenerProtocol, "SASL_") && (err != nil || mechanism != "")
}

// controllerMechanism is the file's, or the one that migrations.yaml knows.
func controllerMechanism(in input) (string, error) {
	now, there, err := plain(in.doc, "sasl.mechanism.controller.protocol")
	if err != nil || there {
		return now, err
	}
	return in.settings.Quorum.Mechanism, nil
}

// mechanismRows keep the controllers' listener from asking for every mechanism
// of sasl.enabled.mechanisms, the brokers' own among them: a controller without
// a login for each of them does not start.
func mechanismRows(s Settings) []row {
	return []row{{op: opSet, key: "listener.name." + strings.ToLower(s.Quorum.ListenerName) + ".sasl.enabled.mechanisms", when: logsIn, own: true, value: controllerMechanism,
		reason: "otherwise this listener also enables every mechanism in sasl.enabled.mechanisms", source: manualSASL}}
}

func carriedRows(s Settings) []row {
	var rows []row
	ib := s.InterBroker
	for _, c := range ib.Carried {
		r := row{op: opSet, key: c.Key, value: text(c.Value), reason: "same as on the brokers"}
		if identifies(c.Key) {
			r.when = func(in input) bool { return !lacksKeystore(in, c.Key) }
		}
		if c.Key == "authorizer.class.name" {
			r.reason, r.source = "the controller authorizes forwarded requests with the ACLs in the metadata log", "KIP-801"
		}
		for _, f := range families(ib.Listener, ib.Protocol) {
			if f.has(c.Key) {
				r.reason, r.source = f.why(c.Key)
				r.own = f.own
				break
			}
		}
		rows = append(rows, r)
	}
	return rows
}

func text(value string) func(input) (string, error) {
	return func(input) (string, error) { return value, nil }
}
