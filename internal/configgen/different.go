package configgen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// Difference describes a broker config whose behavior changes at one of the migration's restarts.
// Preflight findings and the notes on a plan's files share its text.
type Difference struct {
	Keys   []string
	Says   string // the behavior after the change
	Do     string // the remedy; KEY and VALUE are replaced with the config's key and value
	Source string // a Kafka class or a KIP
	// Mode is the broker mode in which the change takes effect.
	Mode cluster.Mode
	// Lost means that working functionality stops, so the difference is more than informational.
	Lost bool
	// Answers lists controller configs that, if set, show that the operator has already addressed
	// the difference.
	Answers []string
	// Dynamic means that the difference applies only to a dynamic config.
	Dynamic bool

	when func(doc *Document, value string) bool // nil: applies to any non-default value
	from func(Dynamic) bool                     // nil: applies to a dynamic config from any znode
}

// Different is a Difference that applies to a specific broker.
type Different struct {
	Difference
	Key string // the entry of Keys that matched
	Now string // the current key and value, redacted for display
}

// Text returns a one-line description that includes the remedy.
func (d Different) Text() string {
	return d.Now + ": " + d.Says + ". " + d.Remedy()
}

// Remedy returns the recommended action as a sentence without the final period.
func (d Different) Remedy() string { return strings.ToUpper(d.Do[:1]) + d.Do[1:] }

// DifferencesOf returns the differences that apply to a broker's file and its effective dynamic
// configs. controllerKeys are the keys that migrations.yaml sets on every controller.
func DifferencesOf(doc *Document, dynamic []Dynamic, controllerKeys []string) []Different {
	var out []Different
	for _, row := range Differences() {
		if slices.ContainsFunc(row.Answers, func(key string) bool { return slices.Contains(controllerKeys, key) }) {
			continue
		}
		for _, key := range row.Keys {
			if value, from, ok := row.matchKey(doc, dynamic, key); ok {
				out = append(out, row.withValue(key, value, from))
			}
		}
	}
	return out
}

// matchKey reports whether r applies to key. It also returns the value and, for a dynamic config,
// its znode.
func (r Difference) matchKey(doc *Document, dynamic []Dynamic, key string) (value, from string, ok bool) {
	if !r.Dynamic {
		value, ok = doc.Value(key)
		s, _ := configdef.Find(configdef.Broker, key)
		return value, "", ok && !Alike(value, s.Default) && (r.when == nil || r.when(doc, value))
	}
	i := slices.IndexFunc(dynamic, func(d Dynamic) bool { return d.Key == key && !d.Secret })
	if i < 0 {
		return "", "", false
	}
	d, fallback := dynamic[i], InEffect(doc.Value, key)
	if d.Below != nil && r.from != nil {
		fallback = *d.Below
	}
	return d.Value, d.From, !Alike(d.Value, fallback) && (r.from == nil || r.from(d))
}

func (r Difference) withValue(key, value, from string) Different {
	shown := strconv.Quote(bounded(Redact(key, strings.TrimSpace(value))))
	r.Do = strings.NewReplacer("KEY", key, "VALUE", shown).Replace(r.Do)
	current := key + "=" + shown
	if from != "" {
		current += " from " + from
	}
	return Different{Difference: r, Key: key, Now: current}
}

// differenceNotes describes the differences that take effect when the broker restarts in mode.
func differenceNotes(mode cluster.Mode, in input) []string {
	if in.node.Role != cluster.Broker {
		return nil
	}
	var out []string
	for _, d := range DifferencesOf(in.doc, in.settings.Dynamic, in.settings.ControllerKeys) {
		if d.Mode == mode {
			out = append(out, d.Text())
		}
	}
	return out
}

// greaterThan returns a predicate that matches integers above limit. Placeholders do not match.
func greaterThan(limit int64) func(*Document, string) bool {
	return func(_ *Document, value string) bool {
		n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
		return err == nil && n > limit
	}
}

// hasThirdPartyClass reports whether value lists a class outside of Apache Kafka.
func hasThirdPartyClass(_ *Document, value string) bool {
	return slices.ContainsFunc(list(value), func(class string) bool { return !strings.HasPrefix(class, "org.apache.kafka.") })
}

func isPerBroker(d Dynamic) bool { return d.From != dynamicRoot+allBrokers }

// controllerRemedy returns the instruction for adding a config to the controllers.
func controllerRemedy(key, value string) string {
	return fmt.Sprintf("add {key: %s, value: %s} to controller_defaults.settings in migrations.yaml", key, value)
}
