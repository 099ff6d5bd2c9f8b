package configgen

import (
	"slices"

	"migrator/internal/kafka/configdef"
)

// Counted is the key by which a setting counts: Kafka folds a time in other units
// into the one in milliseconds.
func Counted(key string) string {
	if ms, folded := foldedInto[key]; folded {
		return ms
	}
	return key
}

var foldedInto = func() map[string]string {
	out := map[string]string{}
	for _, ms := range []string{"log.retention.ms", "log.roll.ms", "log.roll.jitter.ms"} {
		for _, u := range inOtherUnits(ms) {
			out[u.key] = ms
		}
	}
	return out
}()

// Standard says that a value is Kafka's own default; known is false for a key
// that Kafka does not have, such as a vendor's.
func Standard(key, value string) (standard, known bool) {
	s, known := configdef.Find(configdef.Broker, key)
	return known && (value == s.Default || Alike(value, s.Default)), known
}

// Changeable says that a setting can be changed while its broker runs.
func Changeable(key string) bool {
	s, known := configdef.Find(configdef.Broker, key)
	return known && s.Dynamic
}

// Rewritten are the settings that count otherwise by the second file than by the
// first, sorted.
func Rewritten(before, after []byte) ([]string, error) {
	was, err := Parse(before)
	if err != nil {
		return nil, err
	}
	is, err := Parse(after)
	if err != nil {
		return nil, err
	}
	var out []string
	for _, written := range slices.Concat(was.Keys(), is.Keys()) {
		if key := Counted(written); !Alike(InEffect(was.Value, key), InEffect(is.Value, key)) {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}
