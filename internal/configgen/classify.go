package configgen

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// pinnedKeys decide a node's identity, mode and data, or how it reaches the other nodes.
var pinnedKeys = []string{"process.roles", "node.id", "broker.id", "broker.id.generation.enable", migrationFlag, votersKey, bootstrapKey,
	"controller.listener.names", "sasl.mechanism.controller.protocol", "zookeeper.connect", "zookeeper.set.acl", "inter.broker.protocol.version",
	"inter.broker.listener.name", "security.inter.broker.protocol", "sasl.mechanism.inter.broker.protocol", "control.plane.listener.name",
	"log.dir", "log.dirs", "metadata.log.dir", AuthorizerKey, "password.encoder.secret", "delegation.token.secret.key", "delegation.token.master.key",
	// With another value, a broker may not start in ZooKeeper mode.
	"reserved.broker.max.id", "group.coordinator.rebalance.protocols"}

// growingKeys are lists that may gain entries, but must keep those that other nodes may use.
var growingKeys = []string{"listeners", "advertised.listeners", "listener.security.protocol.map"}

// Endangering returns the keys of an edit that must not change during a migration.
func Endangering(before, after []byte) ([]string, error) {
	d, err := DeltaOf(before, after)
	if err != nil {
		return nil, err
	}
	old, _ := Values(before) // DeltaOf has parsed it
	var keys []string
	for _, key := range d.Keys() {
		was, is := strings.TrimSpace(old[key]), strings.TrimSpace(d.Set[key])
		loses := was == "" || slices.ContainsFunc(list(was), func(entry string) bool { return !slices.Contains(list(is), entry) })
		pinned := slices.Contains(pinnedKeys, key) && !samePinned(key, was, is)
		if pinned || slices.Contains(growingKeys, key) && loses || locksOutNodes(old, key, is) {
			keys = append(keys, key)
		}
	}
	return keys, nil
}

// samePinned is stricter than Alike, because case matters in a path, and a blank in a secret.
func samePinned(key, was, is string) bool {
	switch key {
	case migrationFlag, "broker.id.generation.enable", "zookeeper.set.acl":
		return strings.EqualFold(was, is)
	case votersKey, bootstrapKey, "controller.listener.names", "log.dirs", "zookeeper.connect":
		return slices.Equal(list(was), list(is))
	}
	return was == is
}

// WithoutPinned drops the keys that a harmless edit can only have reformatted. In the file for
// another mode, they would change that mode.
func (d Delta) WithoutPinned() Delta {
	pinned := func(key string) bool { return slices.Contains(pinnedKeys, key) }
	out := Delta{Set: maps.Clone(d.Set), Removed: slices.DeleteFunc(slices.Clone(d.Removed), pinned)}
	maps.DeleteFunc(out.Set, func(key, _ string) bool { return pinned(key) })
	return out
}

// Inherited returns the keys of a broker's edit that a controller still has with the old value.
func Inherited(before, after, controller []byte) (keys []string) {
	was, _ := FromBroker(before) // the files have been validated
	is, _ := FromBroker(after)
	own, _ := Values(controller)
	oldValues, newValues := slices.Concat(was.Carried, was.TopicDefaults), slices.Concat(is.Carried, is.TopicDefaults)
	for _, s := range slices.Concat(oldValues, newValues) {
		old, _ := last(oldValues, s.Key)
		edited, _ := last(newValues, s.Key)
		standard := defaultOf(s.Key)
		hasOld := cmp.Or(own[s.Key], standard) == cmp.Or(old, standard)
		outdated := hasOld || s.Key == superUsersKey && union(own[s.Key], edited, ";") != own[s.Key]
		if old != edited && outdated {
			keys = append(keys, s.Key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// GovernsDeletion reports whether a broker's key decides when records or offsets are deleted.
func GovernsDeletion(key string) bool {
	return strings.Contains(key, ".retention.") || strings.HasPrefix(key, "log.clean")
}

// MinISR returns the min.insync.replicas of a broker that starts with the file, or 0 if that is unknown.
func MinISR(file []byte) int {
	values, _ := Values(file) // Kafka would not start with it
	n, _ := strconv.Atoi(cmp.Or(strings.TrimSpace(values["min.insync.replicas"]), "1"))
	return n
}
