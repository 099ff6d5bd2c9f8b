package configgen

import (
	"slices"

	"migrator/internal/kafka/configdef"
)

// Counted returns the canonical key of a config. Kafka converts a duration in another unit to the
// equivalent millisecond key.
func Counted(key string) string {
	if ms, ok := millisecondKeys[key]; ok {
		return ms
	}
	return key
}

var millisecondKeys = func() map[string]string {
	out := map[string]string{}
	for _, ms := range []string{"log.retention.ms", "log.roll.ms", "log.roll.jitter.ms"} {
		for _, u := range fallbackUnits(ms) {
			out[u.key] = ms
		}
	}
	return out
}()

// Standard reports whether value is Kafka's default for key. known is false if Kafka does not
// define the key, as with a vendor's config.
func Standard(key, value string) (standard, known bool) {
	s, known := configdef.Find(configdef.Broker, key)
	return known && (value == s.Default || Alike(value, s.Default)), known
}

// Changeable reports whether a config can be updated while the broker is running.
func Changeable(key string) bool {
	s, known := configdef.Find(configdef.Broker, key)
	return known && s.Dynamic
}

// Rewritten returns the sorted keys whose effective values differ between two files.
func Rewritten(before, after []byte) ([]string, error) {
	oldDoc, err := Parse(before)
	if err != nil {
		return nil, err
	}
	newDoc, err := Parse(after)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, written := range slices.Concat(oldDoc.Keys(), newDoc.Keys()) {
		if key := Counted(written); !Alike(InEffect(oldDoc.Value, key), InEffect(newDoc.Value, key)) {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}
