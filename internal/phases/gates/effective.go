package gates

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/facts"
)

// EffectiveConfig records the configs that the brokers of a batch reported before their restart. A
// batch can be a rack of hundreds of brokers, so shared values are stored once.
type EffectiveConfig struct {
	Brokers  []int32           // brokers that reported their configs; all others are unknown
	Settings map[string][]Held // by key, without Kafka's defaults
	// Rewritten maps each config that the step's new properties files change to the affected
	// brokers.
	Rewritten map[string][]int32 `json:",omitempty"`
}

// Held is one value and the brokers that had it.
type Held struct {
	Value   string
	Dynamic bool    `json:",omitempty"`
	Static  bool    `json:",omitempty"` // from the properties file or the command line
	Brokers []int32 `json:",omitempty"` // empty means all brokers that reported
}

// NewEffectiveConfig records each broker's effective configs, except secrets, and the keys that the
// step changes in its properties file. It returns nil if no broker reported any config.
func NewEffectiveConfig(settings map[int32][]facts.Setting, rewritten map[int32][]string) *EffectiveConfig {
	out := EffectiveConfig{Settings: map[string][]Held{}}
	for _, id := range slices.Sorted(maps.Keys(settings)) {
		if len(settings[id]) == 0 {
			continue
		}
		out.Brokers = append(out.Brokers, id)
		reported := newReportedConfig(settings[id])
		for _, key := range reported.significantKeys() {
			out.add(key, Held{Value: reported.value(key), Dynamic: reported.isDynamic(key), Static: reported.isStatic(key)}, id)
		}
	}
	if len(out.Brokers) == 0 {
		return nil
	}
	for _, values := range out.Settings {
		for i, h := range values {
			if len(h.Brokers) == len(out.Brokers) {
				values[i].Brokers = nil
			}
		}
	}
	for _, id := range out.Brokers {
		for _, key := range rewritten[id] {
			if out.Rewritten == nil {
				out.Rewritten = map[string][]int32{}
			}
			out.Rewritten[key] = append(out.Rewritten[key], id)
		}
	}
	return &out
}

func (f *EffectiveConfig) add(key string, value Held, id int32) {
	values := f.Settings[key]
	i := slices.IndexFunc(values, func(h Held) bool {
		return h.Value == value.Value && h.Dynamic == value.Dynamic && h.Static == value.Static
	})
	if i < 0 {
		values, i = append(values, value), len(values)
	}
	values[i].Brokers = append(values[i].Brokers, id)
	f.Settings[key] = values
}

// lookup returns a broker's recorded value for a key, or Kafka's default if none was recorded.
func (f *EffectiveConfig) lookup(id int32, key string) (h Held, recorded bool) {
	for _, h := range f.Settings[key] {
		if len(h.Brokers) == 0 || slices.Contains(h.Brokers, id) {
			return h, true
		}
	}
	return Held{Value: abbreviateValue(configgen.InEffect(func(string) (string, bool) { return "", false }, key))}, false
}

// diff returns the configs of a broker that differ from the recorded values. It runs for hundreds
// of brokers in every poll, so it checks for equal values first.
func (f *EffectiveConfig) diff(id int32, now []facts.Setting) []configChange {
	reported := newReportedConfig(now)
	var out []configChange
	compare := func(key string) {
		was, recorded := f.lookup(id, key)
		is := reported.value(key)
		if was.Value == is || configgen.Alike(was.Value, is) || !recorded && !reported.isSignificant(key, is) || reported.isSecret(key) {
			return
		}
		out = append(out, configChange{key: key, before: was.Value, after: is, dynamic: was.Dynamic, static: was.Static || reported.isStatic(key), rewritten: slices.Contains(f.Rewritten[key], id)})
	}
	for name := range reported {
		if configgen.Counted(name) == name {
			compare(name)
		}
	}
	for key := range f.Settings {
		if _, ok := reported[key]; !ok {
			compare(key)
		}
	}
	slices.SortFunc(out, byImportance)
	return out
}

// configChange is a config's value before and after a restart. dynamic means that the old value was
// a dynamic config, and rewritten means that the step's properties file changes it.
type configChange struct {
	key, before, after string
	dynamic, rewritten bool
	static             bool // either value is from the properties file or the command line
}

// reportedConfig is one broker's DescribeConfigs response, by key.
type reportedConfig map[string]facts.Setting

func newReportedConfig(list []facts.Setting) reportedConfig {
	out := make(reportedConfig, len(list))
	for _, s := range list {
		out[s.Name] = s
	}
	return out
}

func (t reportedConfig) lookup(key string) (string, bool) {
	s, ok := t[key]
	return s.Value, ok && !s.Null
}

func (t reportedConfig) value(key string) string {
	return abbreviateValue(configgen.InEffect(t.lookup, key))
}

func (t reportedConfig) isDynamic(key string) bool {
	source := t[key].Source
	return source == "dynamic-broker" || source == "dynamic-default"
}

func (t reportedConfig) isStatic(key string) bool {
	for name, s := range t {
		if s.Source == "static" && configgen.Counted(name) == key {
			return true
		}
	}
	return false
}

// isSecret reports whether Kafka marks the config as sensitive or it looks like a secret.
func (t reportedConfig) isSecret(key string) bool {
	s := t[key]
	return s.Sensitive || configgen.Told(key, s.Value) == nil
}

// maxKey limits the length of recorded keys. Kafka's own keys are shorter.
const maxKey = 150

// significantKeys returns the keys to record, sorted.
func (t reportedConfig) significantKeys() []string {
	var out []string
	for name := range t {
		key := configgen.Counted(name)
		if t.isSignificant(key, configgen.InEffect(t.lookup, key)) && !t.isSecret(key) {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// isSignificant reports whether the value differs from Kafka's default. For a vendor's keys, it
// relies on the source that the broker reports. broker.id and node.id are ignored, because Kafka
// derives each from the other and the broker's registration verifies the ID.
func (t reportedConfig) isSignificant(key, value string) bool {
	if len(key) > maxKey || key == "broker.id" || key == "node.id" {
		return false
	}
	standard, known := configgen.Standard(key, value)
	return value != "" && !standard && (known || t[key].Source != "default")
}

// A long value is stored as a prefix and a hash, which is enough to recognize and compare it.
const (
	maxValueLength    = 80
	valuePrefixLength = 40
)

func abbreviateValue(value string) string {
	value = strings.ToValidUTF8(value, "?") // so that the value survives a round trip through the journal
	if len(value) <= maxValueLength {
		return value
	}
	sum := sha256.Sum256([]byte(value))
	return strings.ToValidUTF8(value[:valuePrefixLength], "") + "... sha256 " + hex.EncodeToString(sum[:8])
}

// ImportantKeys returns the configs whose loss can delete records or fail writes, most harmful
// first.
func ImportantKeys() []string {
	return []string{"log.retention.ms", "log.retention.bytes", "log.cleanup.policy", "min.insync.replicas", "unclean.leader.election.enable", "message.max.bytes"}
}

// byImportance sorts the changes that can lose records first.
func byImportance(a, b configChange) int {
	rank := func(c configChange) int {
		if i := slices.Index(ImportantKeys(), c.key); i >= 0 {
			return i
		}
		return len(ImportantKeys())
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.key, b.key), cmp.Compare(a.before, b.before), cmp.Compare(a.after, b.after))
}
