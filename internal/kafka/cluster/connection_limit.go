package cluster

import (
	"maps"
	"slices"
	"strings"
)

const (
	// LimitMarkKey with the value LimitMark tells migrator's connection limit from an operator's. Kafka
	// requires an override beside max.connections.per.ip=0, and this address is reserved for documentation.
	LimitMarkKey = "max.connections.per.ip.overrides"
	LimitMark    = "192.0.2.1:0"

	maxConnections = "max.connections"
	maxPerIP       = "max.connections.per.ip"
	unlimited      = "2147483647"
)

// ConnectionLimit returns the changes of dynamic configs, in order, that make a broker close its clients'
// connections. The first has all keys. Kafka spares the inter-broker listener, unless that is the only one.
func ConnectionLimit(listeners ...string) []map[string]*string {
	limit := map[string]*string{
		maxConnections: new("1"),
		// Otherwise the first waiting listener takes the free slot at shutdown, and a second one never exits.
		maxPerIP:     new("0"),
		LimitMarkKey: new(LimitMark),
	}
	if len(listeners) != 1 {
		return []map[string]*string{limit}
	}
	// Without spared connections to count, 1 would keep one client, whose records no follower could fetch.
	// A broker accepts 0 only beside a limit for each listener, and cannot shut down with it.
	none := maps.Clone(limit)
	none[maxConnections], none["listener.name."+strings.ToLower(listeners[0])+"."+maxConnections] = new("0"), new(unlimited)
	return []map[string]*string{none, limit}
}

// IsConnectionLimit reports whether ConnectionLimit can set a config to this value.
func IsConnectionLimit(key, value string) bool {
	ofListener := strings.HasSuffix(key, "."+maxConnections) && value == unlimited
	ours := map[string][]string{maxConnections: {"0", "1"}, maxPerIP: {"0"}, LimitMarkKey: {LimitMark}}
	return ofListener || slices.Contains(ours[key], value)
}

// HasConnectionLimit reports whether a broker's znode, in which a secret value is nil, has the limit.
func HasConnectionLimit(configs map[string]*string) bool {
	mark := configs[LimitMarkKey]
	return mark != nil && *mark == LimitMark
}

// WrittenByCoordinator reports one of Kafka's own topics, which are written with acks=all and without a producer ID.
func WrittenByCoordinator(topic string) bool {
	return topic == "__consumer_offsets" || topic == "__transaction_state"
}
