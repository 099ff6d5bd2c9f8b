package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
)

var leftoverThrottles = row{Row{Code: "MIG227", Severity: Warn, Copy: true, Title: "Replication is throttled for topics that are not being reassigned.",
	Why:       "The throttle applies to every listed replica that is out of the ISR, so each restarted broker catches up at that rate, or never.",
	Reference: "KIP-73"}, checkLeftoverThrottles}

// checkLeftoverThrottles needs both halves: a rate on a broker limits only the replicas that a topic lists.
func checkLeftoverThrottles(l *look) {
	moving := map[string]bool{} // their throttle is in use, and MIG222 reports the reassignment
	for _, t := range l.topics() {
		moving[t.name] = slices.ContainsFunc(t.partitions, func(p partition) bool { return len(p.adding)+len(p.removing) > 0 })
	}
	topics, sides := slices.DeleteFunc(l.entities("topics"), func(e entity) bool { return moving[e.name] }), []string{"leader", "follower"}
	throttled := map[string][]string{}
	for _, side := range sides {
		throttled[side] = throttledTopics(topics, side)
	}
	for _, broker := range l.entities("brokers") {
		var seen, keys []string
		for _, side := range sides {
			key := side + ".replication.throttled.rate"
			if rate, set := broker.values[key]; set && len(throttled[side]) > 0 {
				seen, keys = append(seen, fmt.Sprintf("%s is %s bytes/s for %s", key, sanitize.Line(rate), some(throttled[side]))), append(keys, key)
			}
		}
		if len(keys) > 0 {
			l.found(broker.path, strings.Join(seen, "; "), "Unless the throttle is intended, remove it when no reassignment needs it: "+l.alterCommand("brokers", broker.name).With("--delete-config %v", strings.Join(keys, ",")).String())
		}
	}
}

func throttledTopics(topics []entity, side string) []string {
	var names []string
	for _, t := range topics {
		if strings.TrimSpace(t.values[side+".replication.throttled.replicas"]) != "" {
			names = append(names, sanitize.Line(t.name))
		}
	}
	return names
}
