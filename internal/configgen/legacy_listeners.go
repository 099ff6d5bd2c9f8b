package configgen

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/kafka/configdef"
)

// legacyListenerRows replace the configs that Kafka 3.0 removed. The older version reads the
// result alike, so the file also suits a broker whose installation fails. A later version
// already ignores these configs, and translating them would move its listeners.
func legacyListenerRows(in input) []row {
	const why, source = "Kafka 3.0 removed host.name, port, advertised.host.name and advertised.port", "Kafka 3.0 upgrade notes"
	var removed []string
	for _, c := range configdef.ChangesSince(in.settings.KafkaVersion) {
		if c.Removed && c.Effect == configdef.Translated {
			removed = append(removed, c.Key)
		}
	}
	if len(removed) == 0 {
		return nil
	}
	var rows []row
	bound, advertised := legacyListeners(in.doc)
	for _, s := range []Setting{{"listeners", bound}, {advertisedKey, advertised}} {
		if s.Value != "" {
			rows = append(rows, row{op: opSet, key: s.Key, own: true, value: text(s.Value), reason: "keeps the broker's address, because " + why, source: source})
		}
	}
	return append(rows, removeEach(removed, row{reason: "Kafka 3.9 ignores it", source: source})...)
}

// legacyListeners returns the values that Kafka 2.x uses in place of a missing listeners or
// advertised.listeners. Each is empty if the file has none of its legacy configs.
func legacyListeners(doc *Document) (bound, advertised string) {
	first := func(fallback string, keys ...string) string {
		for _, key := range keys {
			if value, ok := doc.Value(key); ok {
				return strings.TrimSpace(value)
			}
		}
		return fallback
	}
	either := func(keys ...string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { _, ok := doc.Value(key); return ok })
	}
	if either("host.name", "port") {
		bound = "PLAINTEXT://" + first("", "host.name") + ":" + first("9092", "port")
	}
	if either("advertised.host.name", "advertised.port") {
		advertised = "PLAINTEXT://" + first("", "advertised.host.name", "host.name") + ":" + first("9092", "advertised.port", "port")
	}
	return bound, advertised
}

// Endpoints are the listeners that a broker's file advertises. The configs of Kafka 2.x count,
// so that their translation is no change.
func Endpoints(doc *Document) string {
	value := func(key string) string { return strings.Join(doc.List(key), ",") }
	bound, advertised := legacyListeners(doc)
	return cmp.Or(value(advertisedKey), advertised, value("listeners"), bound, "PLAINTEXT://:9092")
}
