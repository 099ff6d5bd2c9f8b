package configdef

import (
	"cmp"
	"slices"
	"strings"
)

// Difference is what Kafka 4.x makes of a setting that 3.9 takes.
type Difference struct {
	Refused bool   // a node does not start with it, or loses what it stands for
	What    string // goes on from the setting's name, and holds no value
}

// successors take the place of keys that 4.x no longer reads.
var successors = map[string]string{
	"log.message.timestamp.difference.max.ms": "log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms",
	"message.timestamp.difference.max.ms":     "message.timestamp.before.max.ms and message.timestamp.after.max.ms",
	"auto.include.jmx.reporter":               "metric.reporters",
	"metrics.jmx.whitelist":                   "metrics.jmx.include",
	"metrics.jmx.blacklist":                   "metrics.jmx.exclude",
	"delegation.token.master.key":             "delegation.token.secret.key",
}

// JMXReporter is what 4.x wants to find in metric.reporters.
const JMXReporter = "org.apache.kafka.common.metrics.JmxReporter"

// Successor is what 4.x reads in place of a key; empty: nothing.
func Successor(key string) string { return successors[key] }

// On4 says how 4.x differs on a setting; ok is false where it reads it as 3.9 does.
func On4(scope Scope, key, value string) (d Difference, ok bool) {
	was, known := Find(scope, key)
	is, kept := Find4(scope, key)
	switch {
	case successors[key] != "":
		return Difference{What: "is no longer used: set " + successors[key]}, true
	case !known:
		return Difference{}, false // a plug-in's
	case !kept:
		return Difference{What: "is no longer used"}, true
	case was.Validate(value) == "" && is.Validate(value) != "":
		return Difference{Refused: true, What: "is rejected: " + is.Validate(value)}, true
	case key == "metric.reporters" && !strings.Contains(value, JMXReporter):
		return Difference{What: "disables JMX metrics unless it includes " + JMXReporter}, true
	default:
		return Difference{}, false
	}
}

// NewDefault is a broker's setting that has another value in 4.x where nobody sets it.
type NewDefault struct{ Key, Was, Is string }

// NewDefaults lists them by key, but for those of features that 3.9 had as previews.
func NewDefaults() []NewDefault {
	var out []NewDefault
	for name, was := range settings {
		is, kept := settings4[name]
		preview := strings.HasPrefix(name.key, "group.share.") || strings.HasPrefix(name.key, "group.consumer.") || strings.HasPrefix(name.key, "group.coordinator.")
		if name.scope == Broker && kept && !preview && is.Default != was.Default && is.Default != "" && was.Default != "" {
			out = append(out, NewDefault{name.key, was.Default, is.Default})
		}
	}
	slices.SortFunc(out, func(a, b NewDefault) int { return cmp.Compare(a.Key, b.Key) })
	return out
}
