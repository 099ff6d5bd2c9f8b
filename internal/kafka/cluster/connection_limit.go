package cluster

const (
	// LimitMarkKey with the value LimitMark tells migrator's connection limit from an operator's. Kafka
	// requires an override beside max.connections.per.ip=0, and this address is reserved for documentation.
	LimitMarkKey = "max.connections.per.ip.overrides"
	LimitMark    = "192.0.2.1:0"
)

// ConnectionLimit returns the dynamic configs that make a broker close its clients' connections.
// Kafka spares those of the inter-broker listener, unless that is the only one.
func ConnectionLimit() map[string]*string {
	return map[string]*string{
		"max.connections": new("1"), // a broker rejects 0
		// Otherwise the first waiting listener takes the free slot at shutdown, and a second one never exits.
		"max.connections.per.ip": new("0"),
		LimitMarkKey:             new(LimitMark),
	}
}

// WithoutConnectionLimit returns the change that restores a broker's previous configs. A nil value deletes its key.
func WithoutConnectionLimit(previous map[string]string) map[string]*string {
	change := map[string]*string{}
	for key := range ConnectionLimit() {
		change[key] = nil
	}
	for key, value := range previous {
		change[key] = &value
	}
	return change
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
