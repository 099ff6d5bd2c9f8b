package configgen

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// Dynamic is an effective dynamic config of a broker. A ZooKeeper-mode broker loads it before it
// opens listeners or starts threads. A KRaft broker starts with only its file, and then applies all
// dynamic configs as one update. If it rejects one, it discards them all.
type Dynamic struct {
	Key    string
	Value  string // empty if Secret is set
	Secret bool
	From   string  // the znode
	Below  *string // the cluster-wide default that this per-broker value overrides, if any
}

// ReasonDynamic is the reason given for a line that copies an effective dynamic config into the
// file.
const ReasonDynamic = "this is the effective dynamic config; a KRaft broker starts with only its file"

const dynamicRoot, allBrokers = "/config/brokers/", "<default>"

// Told returns the value of a dynamic config if it is safe to expose, or nil if it may be a secret.
func Told(key, value string) *string {
	if Redact(key, value) != value {
		return nil
	}
	return &value
}

// EffectiveDynamic returns a broker's effective dynamic configs, sorted by key. Per-broker values
// override cluster-wide defaults, and configs that Kafka ignores are omitted (DynamicBrokerConfig
// in 3.9). all contains the children of /config/brokers, with nil for secret values.
func EffectiveDynamic(id int32, all map[string]map[string]*string) []Dynamic {
	found := map[string]Dynamic{}
	for _, entity := range []string{allBrokers, strconv.Itoa(int(id))} {
		limited := cluster.HasConnectionLimit(all[entity])
		for key, value := range all[entity] {
			temporary := limited && value != nil && cluster.IsConnectionLimit(key, *value) // in a file, it would be permanent
			if temporary || isIgnoredDynamic(key, value, entity == allBrokers) {
				continue
			}
			d := Dynamic{Key: key, Secret: value == nil, From: dynamicRoot + entity}
			if value != nil {
				d.Value = *value
			}
			if below, ok := found[key]; ok && !below.Secret {
				d.Below = &below.Value
			}
			found[key] = d
		}
	}
	out := make([]Dynamic, 0, len(found))
	for _, key := range slices.Sorted(maps.Keys(found)) {
		out = append(out, found[key])
	}
	return out
}

// Said serializes dynamic configs for comparison. Equal lists produce equal strings.
func Said(all []Dynamic) string {
	var b strings.Builder
	for _, d := range all {
		below := ""
		if d.Below != nil {
			below = "below " + *d.Below
		}
		fmt.Fprintf(&b, "%q %q %t %q %q\n", d.Key, d.Value, d.Secret, d.From, below)
	}
	return b.String()
}

// isIgnoredDynamic reports whether to skip a dynamic config. Brokers ignore read-only configs,
// invalid values, store configs without a listener prefix, and per-broker configs in the
// cluster-wide default. Replication throttles are skipped because they do not belong in a file.
func isIgnoredDynamic(key string, value *string, clusterWide bool) bool {
	s, known := configdef.Find(configdef.Broker, key)
	base, prefixed := cutListenerPrefix(key)
	switch {
	case strings.HasSuffix(key, ".replication.throttled.rate") || key == "replica.alter.log.dirs.io.max.bytes.per.second":
		return true
	case known && !prefixed && !s.Dynamic, !prefixed && isStoreKey(key):
		return true
	case known && value != nil && !strings.Contains(*value, "${") && s.Validate(*value) != "":
		return true
	case !clusterWide:
		return false
	case prefixed:
		return !isListenerLimit(base)
	}
	return strings.HasPrefix(key, "ssl.") || strings.HasPrefix(key, "sasl.") ||
		slices.Contains([]string{"listeners", "advertised.listeners", "listener.security.protocol.map", "principal.builder.class"}, key)
}

// cutListenerPrefix removes the prefix listener.name.NAME. from key.
func cutListenerPrefix(key string) (base string, prefixed bool) {
	rest, ok := strings.CutPrefix(key, "listener.name.")
	_, base, cut := strings.Cut(rest, ".")
	if !ok || !cut {
		return key, false
	}
	return base, true
}

// isListenerLimit reports whether base is a per-listener limit that can change while the listener
// is open.
func isListenerLimit(base string) bool {
	return base == "num.network.threads" || base == "max.connections" || base == "max.connection.creation.rate"
}

// isStoreKey reports whether base, a key without a listener prefix, configures a keystore or
// truststore (SslConfigs.RECONFIGURABLE_CONFIGS).
func isStoreKey(base string) bool {
	return strings.HasPrefix(base, "ssl.keystore.") || strings.HasPrefix(base, "ssl.truststore.") || base == "ssl.key.password"
}

// applyDynamic writes the effective dynamic configs that differ from the file. It runs last,
// because dynamic configs take precedence over all other sources.
func (r *renderer) applyDynamic(mode cluster.Mode) error {
	if r.in.node.Role != cluster.Broker || mode == cluster.ZK {
		return nil
	}
	dynamic := r.in.settings.Dynamic
	if err := r.checkObstacles(); err != nil {
		return err
	}
	if mode != cluster.KRaft {
		return nil // a ZooKeeper-mode broker loads dynamic configs before it uses the file's values
	}
	for _, d := range Differing(r.in.doc, dynamic) {
		if err := r.set(row{key: d.Key, value: text(d.Value), reason: ReasonDynamic, source: d.From}); err != nil {
			return err
		}
	}
	// Check the final file too, because a running plan is validated against it.
	return r.checkObstacles()
}

func (r *renderer) checkObstacles() error {
	if found := Obstacles(r.in.doc, r.in.settings.Dynamic, r.in.settings.Quorum); len(found) > 0 {
		return fmt.Errorf("%s %s. %s", found[0].Key, found[0].Why, found[0].Fix)
	}
	return nil
}

// Differing returns the effective dynamic configs that differ from the file and can be written to
// it.
func Differing(doc *Document, dynamic []Dynamic) []Dynamic {
	return slices.DeleteFunc(slices.Clone(dynamic), func(d Dynamic) bool {
		return d.Secret || hasSecretSibling(d, dynamic) || fileMatchesDynamic(doc, d)
	})
}

// hasSecretSibling reports whether d belongs to a store that has a dynamic secret. The store's
// location is useless without its password, which is unknown here. The broker opens its listener
// with the store from the file, and then switches to the dynamic one.
func hasSecretSibling(d Dynamic, all []Dynamic) bool {
	store := storeName(d.Key)
	return store != "" && slices.ContainsFunc(all, func(o Dynamic) bool { return o.Secret && storeName(o.Key) == store })
}

// storeName identifies the store that a listener-prefixed key belongs to. It returns "" for other
// keys.
func storeName(key string) string {
	base, prefixed := cutListenerPrefix(key)
	if !prefixed || !isStoreKey(base) {
		return ""
	}
	kind := "keystore"
	if strings.HasPrefix(base, "ssl.truststore.") {
		kind = "truststore"
	}
	return strings.TrimSuffix(key, base) + kind
}

// fileMatchesDynamic reports whether the file alone yields the same effective value as d. A
// listener-prefixed key must be set explicitly, because Kafka compares those keys literally.
func fileMatchesDynamic(doc *Document, d Dynamic) bool {
	value, written := doc.Value(d.Key)
	if _, prefixed := cutListenerPrefix(d.Key); prefixed && !written {
		return false
	}
	if !written {
		value = InEffect(doc.Value, d.Key)
	}
	return Alike(value, d.Value)
}

// InEffect returns the effective value of key, where lookup reads a file or the configs that a
// broker reports. It tries the key itself, the key without its listener prefix, the equivalent keys
// in other units, and then Kafka's default.
func InEffect(lookup func(key string) (string, bool), key string) string {
	if value, ok := lookup(key); ok {
		return value
	}
	if base, prefixed := cutListenerPrefix(key); prefixed {
		return InEffect(lookup, base)
	}
	for _, other := range fallbackUnits(key) {
		value, ok := lookup(other.key)
		if s, known := configdef.Find(configdef.Broker, other.key); !ok && known {
			value = s.Default
		}
		if n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64); err == nil {
			return strconv.FormatInt(max(n, -1)*unitFactor(n, other.ms), 10)
		} else if value != "" {
			return value
		}
	}
	s, _ := configdef.Find(configdef.Broker, key)
	return s.Default
}

// unitFactor returns the factor that converts n to milliseconds. A negative duration means
// unlimited in any unit, so it is not scaled.
func unitFactor(n, ms int64) int64 {
	if n < 0 {
		return 1
	}
	return ms
}

type unit struct {
	key string
	ms  int64
}

// fallbackUnits returns the keys that Kafka uses if a millisecond key is unset, in order of
// precedence.
func fallbackUnits(key string) []unit {
	const minute = 60_000
	return map[string][]unit{
		"log.retention.ms":      {{"log.retention.minutes", minute}, {"log.retention.hours", 60 * minute}},
		"log.roll.ms":           {{"log.roll.hours", 60 * minute}},
		"log.roll.jitter.ms":    {{"log.roll.jitter.hours", 60 * minute}},
		"log.flush.interval.ms": {{"log.flush.scheduler.interval.ms", 1}},
	}[key]
}

// dynamicNotes reports secrets that are set both in the file and as a dynamic config, because the
// two values cannot be compared here.
func dynamicNotes(mode cluster.Mode, in input) []string {
	if in.node.Role != cluster.Broker || mode != cluster.KRaft {
		return nil
	}
	var out []string
	for _, d := range in.settings.Dynamic {
		if base, _ := cutListenerPrefix(d.Key); d.Secret && (has(in, d.Key) || has(in, base)) {
			out = append(out, fmt.Sprintf("%s is also set in %s, as a secret that cannot be compared. The broker starts with the value from the file, and if Kafka rejects the change to the other value, it discards all dynamic configs. Make both values the same", bounded(d.Key), d.From))
		}
	}
	return out
}
