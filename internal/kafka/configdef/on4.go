package configdef

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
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

// On4 says how a 4.x version differs on a setting; ok is false where it reads it as 3.9 does.
func On4(version string, scope Scope, key, value string) (d Difference, ok bool) {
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
	case scope == Broker && hasEmptyItem(version, is, key, value):
		return Difference{Refused: true, What: "is rejected: the list has an empty item, such as after a trailing comma"}, true
	case key == "metric.reporters" && !strings.Contains(value, JMXReporter):
		return Difference{What: "disables JMX metrics unless it includes " + JMXReporter}, true
	default:
		return Difference{}, false
	}
}

// listsFrom42 were plain strings until Kafka 4.1.
var listsFrom42 = []string{"log.dirs", "log.dir", "listeners", "advertised.listeners", "controller.listener.names", "early.start.listeners"}

// hasEmptyItem finds what the list validation of Kafka 4.2 rejects.
func hasEmptyItem(version string, s Setting, key, value string) bool {
	v, _ := cluster.ParseVersion(version)
	list := s.Type == "LIST" || slices.Contains(listsFrom42, key)
	return v.AtLeast(4, 2) && list && strings.Contains(value, ",") &&
		slices.ContainsFunc(strings.Split(value, ","), func(item string) bool { return strings.TrimSpace(item) == "" })
}

// Changes4 lists what changes for every cluster, and the defaults that change. set counts
// the brokers that set each config.
func Changes4(set map[string]int, brokers int) []string {
	out := []string{"Kafka 4.x requires Java 17, uses a Log4j 2 configuration file, and rejects the oldest request versions, which some recent clients still use"}
	for _, d := range NewDefaults() {
		if unused := strings.HasPrefix(d.Key, "remote.log.") && set["remote.log.storage.system.enable"] == 0; unused || set[d.Key] >= brokers {
			continue
		}
		text := fmt.Sprintf("%s is not set, and its default changes from %s to %s", d.Key, d.Was, d.Is)
		if d.Key == "log.message.timestamp.after.max.ms" {
			text += ": records with a timestamp more than one hour in the future are rejected"
		}
		out = append(out, text)
	}
	return out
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
