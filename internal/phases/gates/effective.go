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

// EffectiveConfig is what the brokers of a batch said before their restart that they run
// with. A batch can be a rack of hundreds: what many have alike stands there once.
type EffectiveConfig struct {
	Brokers  []int32           // who told; of any other nothing is known
	Settings map[string][]Held // by key; what is Kafka's default is left out
	// Rewritten are settings that count otherwise by the file that the step writes.
	Rewritten map[string][]int32 `json:",omitempty"`
}

// Held is one value and the brokers that had it.
type Held struct {
	Value   string
	Dynamic bool    `json:",omitempty"`
	Static  bool    `json:",omitempty"` // from the properties file or the command line
	Brokers []int32 `json:",omitempty"` // none: all that told
}

// NewEffectiveConfig records what brokers run with and which settings the step's files
// change, both by broker; nil when none told anything. Secrets are left out.
func NewEffectiveConfig(settings map[int32][]facts.Setting, rewritten map[int32][]string) *EffectiveConfig {
	out := EffectiveConfig{Settings: map[string][]Held{}}
	for _, id := range slices.Sorted(maps.Keys(settings)) {
		if len(settings[id]) == 0 {
			continue
		}
		out.Brokers = append(out.Brokers, id)
		told := newReportedConfig(settings[id])
		for _, key := range told.notable() {
			out.hold(key, Held{Value: told.value(key), Dynamic: told.dynamic(key), Static: told.static(key)}, id)
		}
	}
	if len(out.Brokers) == 0 {
		return nil
	}
	for _, held := range out.Settings {
		for i, h := range held {
			if len(h.Brokers) == len(out.Brokers) {
				held[i].Brokers = nil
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

func (f *EffectiveConfig) hold(key string, value Held, id int32) {
	held := f.Settings[key]
	i := slices.IndexFunc(held, func(h Held) bool {
		return h.Value == value.Value && h.Dynamic == value.Dynamic && h.Static == value.Static
	})
	if i < 0 {
		held, i = append(held, value), len(held)
	}
	held[i].Brokers = append(held[i].Brokers, id)
	f.Settings[key] = held
}

// of is what a broker had of a key: Kafka's default where nothing was recorded.
func (f *EffectiveConfig) of(id int32, key string) (h Held, recorded bool) {
	for _, h := range f.Settings[key] {
		if len(h.Brokers) == 0 || slices.Contains(h.Brokers, id) {
			return h, true
		}
	}
	return Held{Value: brief(configgen.InEffect(func(string) (string, bool) { return "", false }, key))}, false
}

// changed are the settings that a broker now runs with otherwise than before. It
// is asked in each round, of hundreds of brokers: most values are simply equal.
func (f *EffectiveConfig) changed(id int32, now []facts.Setting) []changed {
	told := newReportedConfig(now)
	var out []changed
	compare := func(key string) {
		was, recorded := f.of(id, key)
		is := told.value(key)
		if was.Value == is || configgen.Alike(was.Value, is) || !recorded && !told.counts(key, is) || told.secret(key) {
			return
		}
		out = append(out, changed{key: key, before: was.Value, after: is, dynamic: was.Dynamic, static: was.Static || told.static(key), rewritten: slices.Contains(f.Rewritten[key], id)})
	}
	for name := range told {
		if configgen.Counted(name) == name {
			compare(name)
		}
	}
	for key := range f.Settings {
		if _, there := told[key]; !there {
			compare(key)
		}
	}
	slices.SortFunc(out, byImportance)
	return out
}

// changed is one setting with two values. dynamic: the first was a dynamic one;
// rewritten: the step's file changes it.
type changed struct {
	key, before, after string
	dynamic, rewritten bool
	static             bool // either value is from the properties file or the command line
}

// reportedConfig is one broker's answer, by key.
type reportedConfig map[string]facts.Setting

func newReportedConfig(list []facts.Setting) reportedConfig {
	out := make(reportedConfig, len(list))
	for _, s := range list {
		out[s.Name] = s
	}
	return out
}

func (t reportedConfig) given(key string) (string, bool) {
	s, ok := t[key]
	return s.Value, ok && !s.Null
}

func (t reportedConfig) value(key string) string { return brief(configgen.InEffect(t.given, key)) }

func (t reportedConfig) dynamic(key string) bool {
	source := t[key].Source
	return source == "dynamic-broker" || source == "dynamic-default"
}

func (t reportedConfig) static(key string) bool {
	for name, s := range t {
		if s.Source == "static" && configgen.Counted(name) == key {
			return true
		}
	}
	return false
}

// secret: Kafka does not tell it, or it looks like one.
func (t reportedConfig) secret(key string) bool {
	s := t[key]
	return s.Sensitive || configgen.Told(key, s.Value) == nil
}

// maxKey bounds the names that are recorded; Kafka's own are shorter.
const maxKey = 150

// notable are the keys whose value is worth a record.
func (t reportedConfig) notable() []string {
	var out []string
	for name := range t {
		key := configgen.Counted(name)
		if t.counts(key, configgen.InEffect(t.given, key)) && !t.secret(key) {
			out = append(out, key)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// counts: the value is no default of Kafka's; of a vendor's keys the broker itself
// says which nobody set. A broker's number does not count: Kafka fills in either
// name of it from the other, and its registration proves it.
func (t reportedConfig) counts(key, value string) bool {
	if len(key) > maxKey || key == "broker.id" || key == "node.id" {
		return false
	}
	standard, known := configgen.Standard(key, value)
	return value != "" && !standard && (known || t[key].Source != "default")
}

// Of a long value its beginning and a hash are kept: enough to compare, and to
// recognise it.
const (
	longValue = 80
	shownOf   = 40
)

func brief(value string) string {
	value = strings.ToValidUTF8(value, "?") // as the journal would make it
	if len(value) <= longValue {
		return value
	}
	sum := sha256.Sum256([]byte(value))
	return strings.ToValidUTF8(value[:shownOf], "") + "... sha256 " + hex.EncodeToString(sum[:8])
}

// importantKeys are the settings whose loss costs records or writes, the worst first.
func importantKeys() []string {
	return []string{"log.retention.ms", "log.retention.bytes", "log.cleanup.policy", "min.insync.replicas", "unclean.leader.election.enable", "message.max.bytes"}
}

// byImportance puts what costs records first.
func byImportance(a, b changed) int {
	rank := func(c changed) int {
		if i := slices.Index(importantKeys(), c.key); i >= 0 {
			return i
		}
		return len(importantKeys())
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.key, b.key), cmp.Compare(a.before, b.before), cmp.Compare(a.after, b.after))
}
