package gates

import (
	"fmt"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/kraftlog"
)

const OldKinds = "zookeeper-kinds" // the metadata log has no setting of a kind that ZooKeeper does not know

var oldKindsGate = safety(OldKinds, "MIG194", "The metadata log has only settings that ZooKeeper can hold.",
	"Settings exist that ZooKeeper cannot hold.", judgeOldKinds)

// judgeOldKinds: a controller that becomes active writes its whole image to
// ZooKeeper first. It gives up at settings of a kind that ZooKeeper never had
// (`Unknown config resource type`), and dual write ends with the next failover.
func judgeOldKinds(l *look) {
	l.todo = "At the next failover dual write stops, and with it the way back: restart no controller before this is gone. Delete it; it can be made again after the migration."
	lg, ok := peek(l, l.v.Snapshot.Log)
	if !ok && !l.v.Revert && l.quorumInUse() {
		lg, ok = use(l, "metadata log", l.v.Snapshot.Log)
	}
	if !ok {
		l.pass("no metadata log to look at")
		return
	}
	for _, f := range lg.Image.Foreign {
		l.bad("", "%s %s has settings, which ZooKeeper cannot hold%s", sanitize.Line(f.Type), sanitize.Line(f.Name), deleteLine(f))
	}
	l.pass("topics, brokers, users and clients only")
}

func deleteLine(f kraftlog.Foreign) string {
	if f.Type != "client-metrics" || strings.ContainsAny(f.Name, "' \n") {
		return ""
	}
	return fmt.Sprintf(": kafka-client-metrics.sh --bootstrap-server HOST:PORT --delete --name %s", sanitize.Line(f.Name))
}
