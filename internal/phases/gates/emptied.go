package gates

import (
	"fmt"
	"slices"

	"migrator/internal/kafka/facts"
)

const (
	emptyLeaderImpact = "If an empty broker becomes a partition's leader, the other replicas delete their records to match it."
	EmptyLeaderAction = "If the broker's data still exists, mount it, restore its properties file, and start the broker. Otherwise, elect a surviving replica of each offline partition with kafka-leader-election.sh --election-type unclean."
)

// Emptied reports that a broker is down, and that a log directory has no meta.properties. In a
// ZooKeeper mode, such a broker starts without complaint. A crash loop counts as down.
func Emptied(s facts.Snapshot, id int32) (emptied, known bool) {
	if running, known := s.Running[id].Get(); (running || !known) && s.API[id].Known() {
		return false, true
	}
	dirs, known := s.Meta[id].Get()
	return slices.ContainsFunc(dirs, func(d facts.MetaProperties) bool { return !d.Exists }), known
}

// MayLead reports that a broker may become the leader of a replicated partition as soon as it starts.
func MayLead(s facts.Snapshot, id int32) bool {
	partitions, known := s.Partitions().Get()
	return !known || slices.ContainsFunc(partitions, func(p facts.Partition) bool { return mayLead(p, id) })
}

// mayLead does not trust the ISR of an offline partition, which brokers may report as empty.
func mayLead(p facts.Partition, id int32) bool {
	return len(p.Replicas) > 1 && slices.Contains(p.Replicas, id) && (!p.HasLeader || slices.Contains(p.ISR, id))
}

// guardEmptyReplica fails if a broker without data could become the leader of a replicated partition.
func (l *look) guardEmptyReplica(p facts.Partition, id int32) {
	if !mayLead(p, id) {
		return
	}
	if l.todo = (advice{emptyLeaderImpact, EmptyLeaderAction}); p.HasLeader {
		l.bad("", "broker %d is still in the ISR of %s", id, partitionName(p.Topic, p.Partition))
	} else {
		l.bad("", "%s is offline, and broker %d may have lost its data", partitionName(p.Topic, p.Partition), id)
	}
}

// guardData checks a broker of the batch that is down already. Its disks may be unreadable while
// it is down, as those of a pod are, so an operator can vouch for them with an override.
func (l *look) guardData(hosted []*facts.Partition, id int32) {
	emptied, known := Emptied(l.v.Snapshot, id)
	if known && !emptied {
		return
	}
	for _, p := range hosted {
		if emptied {
			l.guardEmptyReplica(*p, id)
		} else if !p.HasLeader && mayLead(*p, id) {
			name := partitionName(p.Topic, p.Partition)
			// Use a separate subject, because an override that accepts an outage of the partition does not
			// cover the disks.
			l.bad(fmt.Sprintf("%s on broker %d", name, id), "%s is offline, and the log directories of broker %d cannot be read", name, id)
			l.todo = advice{emptyLeaderImpact, "Check that the broker still has its data. If it has, override the gate for these partitions."}
		}
	}
}
