package findings

import (
	"migrator/internal/base/sanitize"
	"migrator/internal/phases/gates"
)

var refusedWrites = row{Row{Code: "MIG431", Severity: Block, Kind: gates.Safety, Gate: gates.WayBack, Title: "ZooKeeper does not permit the writes that a revert needs.",
	Why:       "A revert would fail after all controllers have been stopped, and the cluster would have no controller.",
	Reference: "ZooKeeper documentation, ACL permissions; Kafka 3.9 documentation, zookeeper.set.acl"}, checkRefusedWrites}

// checkRefusedWrites verifies in advance that a revert may write Kafka's znodes, because those
// writes happen while all controllers are stopped.
func checkRefusedWrites(l *look) {
	writes, ok := l.s.Refused.Get()
	if !ok {
		if _, reachable := l.tree(); reachable { // another finding reports an unreachable ZooKeeper
			l.unsure("whether ZooKeeper permits the writes of a revert: "+l.s.Refused.Cause(), "Make sure that ZooKeeper is reachable, and run preflight again.")
		}
		return
	}
	for _, write := range writes {
		l.found(sanitize.Line(write), "ZooKeeper rejects it (NoAuth)", gates.DeniedWritesRemedy)
	}
}
