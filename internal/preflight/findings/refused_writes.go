package findings

import (
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/gates"
)

var refusedWrites = row{Row{Code: "MIG431", Severity: Block, Kind: gates.Safety, Gate: gates.WayBack, Title: "ZooKeeper does not permit the writes that a revert needs.",
	Why:       "A revert would fail after all controllers have been stopped, and the cluster would have no controller.",
	Reference: "ZooKeeper documentation, ACL permissions; Kafka 3.9 documentation, zookeeper.set.acl"}, checkRefusedWrites}

// checkRefusedWrites: a way back writes Kafka's own znodes with all controllers stopped,
// which is no time to learn that it may not.
func checkRefusedWrites(l *look) {
	writes, ok := l.s.Refused.Get()
	if !ok {
		if _, there := l.tree(); there { // else one finding says for all that ZooKeeper does not answer
			l.unsure("whether ZooKeeper permits the writes of a revert: "+l.s.Refused.Cause(), "Make sure that ZooKeeper is reachable, and run preflight again.")
		}
		return
	}
	for _, what := range writes {
		l.found(sanitize.Line(what), "ZooKeeper rejects it (NoAuth)", gates.DeniedWritesRemedy)
	}
}
