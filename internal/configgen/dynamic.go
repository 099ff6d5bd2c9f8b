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

// Dynamic is a setting that Kafka keeps beside the files, in force for a broker.
// A broker in ZooKeeper mode has it before it opens a listener or starts a
// thread. A KRaft broker starts from its file alone, then takes all of them as
// one change, and where it refuses one it drops every one.
type Dynamic struct {
	Key    string
	Value  string // empty where Secret
	Secret bool
	From   string  // the znode
	Below  *string // what the default of all brokers says, where the broker's own wins
}

// ReasonDynamic explains a line that says what was in force already.
const ReasonDynamic = "this is the effective dynamic config; a KRaft broker starts with only its file"

const dynamicRoot, allBrokers = "/config/brokers/", "<default>"

// Told is a dynamic setting's value as it may leave its reader: nil where it
// may be secret.
func Told(key, value string) *string {
	if Redact(key, value) != value {
		return nil
	}
	return &value
}

// EffectiveDynamic answers which dynamic settings count for a broker, by key: its own
// above the default of all, without what Kafka passes over (DynamicBrokerConfig
// of 3.9). all has the children of /config/brokers, a secret's value being nil.
func EffectiveDynamic(id int32, all map[string]map[string]*string) []Dynamic {
	found := map[string]Dynamic{}
	for _, of := range []string{allBrokers, strconv.Itoa(int(id))} {
		for key, value := range all[of] {
			if ignoredDynamic(key, value, of == allBrokers) {
				continue
			}
			d := Dynamic{Key: key, Secret: value == nil, From: dynamicRoot + of}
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

// Said is one text for a list, equal for equal lists.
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

// ignoredDynamic: brokers ignore what cannot be dynamic, what cannot be read, key
// stores without a listener's name, and in the default what is each broker's own.
// Bandwidth limits of replication have no place in a file.
func ignoredDynamic(key string, value *string, byDefault bool) bool {
	s, known := configdef.Find(configdef.Broker, key)
	base, ofListener := listenerKey(key)
	switch {
	case strings.HasSuffix(key, ".replication.throttled.rate") || key == "replica.alter.log.dirs.io.max.bytes.per.second":
		return true
	case known && !ofListener && !s.Dynamic, !ofListener && storeKey(key):
		return true
	case known && value != nil && !strings.Contains(*value, "${") && s.Validate(*value) != "":
		return true
	case !byDefault:
		return false
	case ofListener:
		return !ofEachListener(base)
	}
	return strings.HasPrefix(key, "ssl.") || strings.HasPrefix(key, "sasl.") ||
		slices.Contains([]string{"listeners", "advertised.listeners", "listener.security.protocol.map", "principal.builder.class"}, key)
}

// listenerKey takes listener.name.NAME. off a key.
func listenerKey(key string) (base string, ofListener bool) {
	rest, ok := strings.CutPrefix(key, "listener.name.")
	_, base, cut := strings.Cut(rest, ".")
	if !ok || !cut {
		return key, false
	}
	return base, true
}

// ofEachListener are what a listener has of its own and can be changed while it is open.
func ofEachListener(base string) bool {
	return base == "num.network.threads" || base == "max.connections" || base == "max.connection.creation.rate"
}

// storeKey is one of those that say where keys and trusted certificates are
// (SslConfigs.RECONFIGURABLE_CONFIGS), without a listener's name.
func storeKey(base string) bool {
	return strings.HasPrefix(base, "ssl.keystore.") || strings.HasPrefix(base, "ssl.truststore.") || base == "ssl.key.password"
}

// applyDynamic writes what is in force and differs, after all else: no other
// source of a setting wins over a dynamic one.
func (r *renderer) applyDynamic(mode cluster.Mode) error {
	if r.in.node.Role != cluster.Broker || mode == cluster.ZK {
		return nil
	}
	dynamic := r.in.settings.Dynamic
	if err := r.obstacle(); err != nil {
		return err
	}
	if mode != cluster.KRaft {
		return nil // a broker of ZooKeeper reads them before its file counts
	}
	for _, d := range Differing(r.in.doc, dynamic) {
		if err := r.set(row{key: d.Key, value: text(d.Value), reason: ReasonDynamic, source: d.From}); err != nil {
			return err
		}
	}
	// The finished file must do as well: a running plan is judged by it.
	return r.obstacle()
}

func (r *renderer) obstacle() error {
	if found := Obstacles(r.in.doc, r.in.settings.Dynamic, r.in.settings.Quorum); len(found) > 0 {
		return fmt.Errorf("%s %s. %s", found[0].Key, found[0].Why, found[0].Fix)
	}
	return nil
}

// Differing are the settings in force that a file does not bring about by itself
// and that can be written into it.
func Differing(doc *Document, dynamic []Dynamic) []Dynamic {
	return slices.DeleteFunc(slices.Clone(dynamic), func(d Dynamic) bool {
		return d.Secret || hasSecretSibling(d, dynamic) || fileMatchesDynamic(doc, d)
	})
}

// hasSecretSibling: a store's place is of no use without its password, which is not
// known here. The broker opens its listener with the file's store, then takes
// the dynamic one.
func hasSecretSibling(d Dynamic, all []Dynamic) bool {
	store := storeOf(d.Key)
	return store != "" && slices.ContainsFunc(all, func(o Dynamic) bool { return o.Secret && storeOf(o.Key) == store })
}

// storeOf names the store that a listener's key belongs to; "" for any other key.
func storeOf(key string) string {
	base, ofListener := listenerKey(key)
	if !ofListener || !storeKey(base) {
		return ""
	}
	kind := "keystore"
	if strings.HasPrefix(base, "ssl.truststore.") {
		kind = "truststore"
	}
	return strings.TrimSuffix(key, base) + kind
}

// fileMatchesDynamic: the file alone brings the same into force. A listener's own key must
// stand there itself: Kafka compares those by their text.
func fileMatchesDynamic(doc *Document, d Dynamic) bool {
	value, written := doc.Value(d.Key)
	if _, ofListener := listenerKey(d.Key); ofListener && !written {
		return false
	}
	if !written {
		value = InEffect(doc.Value, d.Key)
	}
	return Alike(value, d.Value)
}

// InEffect is what counts for a key, of a file alone or of what a broker tells:
// its own value, that of a listener's base key, one given in another unit, or
// Kafka's default.
func InEffect(given func(key string) (string, bool), key string) string {
	if value, ok := given(key); ok {
		return value
	}
	if base, ofListener := listenerKey(key); ofListener {
		return InEffect(given, base)
	}
	for _, other := range inOtherUnits(key) {
		value, ok := given(other.key)
		if s, known := configdef.Find(configdef.Broker, other.key); !ok && known {
			value = s.Default
		}
		if n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64); err == nil {
			return strconv.FormatInt(max(n, -1)*factorOf(n, other.ms), 10)
		} else if value != "" {
			return value
		}
	}
	s, _ := configdef.Find(configdef.Broker, key)
	return s.Default
}

// factorOf: a time below zero means without end, in any unit.
func factorOf(n, ms int64) int64 {
	if n < 0 {
		return 1
	}
	return ms
}

type unit struct {
	key string
	ms  int64
}

// inOtherUnits are the keys that count where one in milliseconds is absent, in
// Kafka's order.
func inOtherUnits(key string) []unit {
	const minute = 60_000
	return map[string][]unit{
		"log.retention.ms":      {{"log.retention.minutes", minute}, {"log.retention.hours", 60 * minute}},
		"log.roll.ms":           {{"log.roll.hours", 60 * minute}},
		"log.roll.jitter.ms":    {{"log.roll.jitter.hours", 60 * minute}},
		"log.flush.interval.ms": {{"log.flush.scheduler.interval.ms", 1}},
	}[key]
}

// dynamicNotes name secrets that a file and its broker's dynamic settings both
// have: nobody here can tell whether they are the same.
func dynamicNotes(mode cluster.Mode, in input) []string {
	if in.node.Role != cluster.Broker || mode != cluster.KRaft {
		return nil
	}
	var out []string
	for _, d := range in.settings.Dynamic {
		if base, _ := listenerKey(d.Key); d.Secret && (has(in, d.Key) || has(in, base)) {
			out = append(out, fmt.Sprintf("%s is also set in %s, as a secret that cannot be compared. The broker starts with the value from the file, and if Kafka rejects the change to the other value, it discards all dynamic configs. Make both values the same", bounded(d.Key), d.From))
		}
	}
	return out
}
