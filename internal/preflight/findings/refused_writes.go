package findings

import (
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/gates"
)

var refusedWrites = row{Row{Code: "MIG431", Severity: Block, Kind: gates.Safety, Gate: gates.WayBack, Title: "ZooKeeper refuses migrator the writes of a way back.",
	Why:       "The way back would find out with all controllers stopped, and the cluster would be left without one.",
	Reference: "ZooKeeper manual, ACL permissions; Kafka 3.9 manual, zookeeper.set.acl"}, checkRefusedWrites}

// checkRefusedWrites: a way back writes Kafka's own znodes with all controllers stopped,
// which is no time to learn that it may not.
func checkRefusedWrites(l *look) {
	const fix = "Give migrator the brokers' ZooKeeper login, or have `setAcl` give its own the rights: to write the znodes that are set, and to delete in the parent of those that are deleted."
	writes, ok := l.s.Refused.Get()
	if !ok {
		if _, there := l.tree(); there { // else one finding says for all that ZooKeeper does not answer
			l.unsure("whether a way back could write to ZooKeeper: "+l.s.Refused.Cause(), "Make ZooKeeper answer, and look again.")
		}
		return
	}
	for _, what := range writes {
		l.found(sanitize.Line(what), "ZooKeeper refuses it (NoAuth)", fix)
	}
}
