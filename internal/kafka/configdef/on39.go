package configdef

import (
	"fmt"
	"strings"

	"migrator/internal/kafka/cluster"
)

// OlderTable is the text that ChangesSince reads.
func OlderTable() string { return olderTable }

// Effect classifies how a difference between an older release and 3.9 affects a cluster.
type Effect int

// Effects.
const (
	// Blocking needs an operator. It is the effect of every difference that is not classified.
	Blocking Effect = iota
	// Translated configs are rewritten by the plan that installs 3.9.
	Translated
	// Announced defaults take effect, and the plan names them.
	Announced
	// Harmless differences change no behavior of a broker in ZooKeeper mode.
	Harmless
)

// Change is a broker config that 3.9 has removed, or whose default it has changed.
type Change struct {
	Key     string
	Removed bool
	Was, Is string // the defaults
	Effect  Effect
}

// String describes a changed default.
func (c Change) String() string {
	return fmt.Sprintf("%s is not set, and its default changes from %s to %s", c.Key, c.Was, c.Is)
}

var effects = map[string]Effect{
	"host.name": Translated, "port": Translated, "advertised.host.name": Translated, "advertised.port": Translated,
	"inter.broker.protocol.version": Translated,

	"message.max.bytes": Announced, "replica.lag.time.max.ms": Announced, "zookeeper.session.timeout.ms": Announced, "ssl.protocol": Announced,
	"socket.connection.setup.timeout.max.ms": Announced, "transaction.abort.timed.out.transaction.cleanup.interval.ms": Announced,
	"remote.log.manager.copier.thread.pool.size": Announced, "remote.log.manager.expiration.thread.pool.size": Announced,

	// The same behavior, written differently.
	"listeners": Harmless, "listener.security.protocol.map": Harmless, "principal.builder.class": Harmless, "log.message.format.version": Harmless,
	// Never read, or only by features that these releases did not support in ZooKeeper mode.
	"zookeeper.sync.time.ms": Harmless, "unstable.metadata.versions.enable": Harmless, "group.consumer.assignors": Harmless, "metadata.max.retention.bytes": Harmless,
	"remote.log.metadata.manager.class.name": Harmless, "remote.log.metadata.manager.impl.prefix": Harmless, "remote.log.storage.manager.impl.prefix": Harmless,
}

// TLSVersions is the config whose default lost TLS 1.0 and 1.1.
const TLSVersions = "ssl.enabled.protocols"

// ChangesSince lists how 3.9 differs from an older version, by key.
func ChangesSince(version string) []Change {
	v, _ := cluster.ParseVersion(version)
	var out []Change
	for line := range strings.Lines(olderTable) {
		f := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if f[0] != v.Release() {
			continue
		}
		now, _ := Find(Broker, f[1])
		c := Change{Key: f[1], Removed: f[2] == "removed", Was: f[3], Is: now.Default, Effect: effects[f[1]]}
		if c.Key == TLSVersions && strings.HasPrefix(c.Is, c.Was) { // it only gains a version
			c.Effect = Announced
		}
		out = append(out, c)
	}
	return out
}

// NewDefaultsSince describes the defaults that change with 3.9. set counts the brokers that set each config.
func NewDefaultsSince(version string, set map[string]int, brokers int) []string {
	var out []string
	for _, c := range ChangesSince(version) {
		unused := strings.HasPrefix(c.Key, "remote.log.") && set["remote.log.storage.system.enable"] == 0
		if c.Effect == Announced && !unused && set[c.Key] < brokers {
			out = append(out, c.String())
		}
	}
	return out
}
