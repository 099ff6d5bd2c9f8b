package gates

import (
	"slices"

	"migrator/internal/kafka/facts"
)

// RemoteLogsLoaded precedes the batch's election, and the next stop, which would also give it leaders.
const RemoteLogsLoaded = "remote-logs-loaded"

var remoteLogsLoadedGate = aboutBatch("broker", availability(RemoteLogsLoaded, "MIG520",
	"The restarted brokers have loaded the remote log metadata of their tiered partitions.",
	"has not loaded its remote log metadata.", judgeRemoteLogsLoaded, Running, Restarted, ISRAsBefore)).
	with(Profile{Traits: QuotesLog})

func judgeRemoteLogsLoaded(l *look) {
	l.todo = advice{"As a leader, the broker would fail remote reads, upload nothing, and could delete records within retention.bytes. " +
		"Loading normally takes up to remote.log.manager.task.interval.ms (30 s).",
		"If it takes longer, search its server log for TopicBasedRemoteLogMetadataManager. " +
			"A manager that has timed out does not try again: fix the cause, and restart the broker."}
	if !l.needStep() {
		return
	}
	loaded, sampled := use(l, "the last tiered offsets", l.v.Snapshot.RemoteLogs)
	partitions, known := l.partitions()
	if !sampled || !known {
		return
	}
	for _, n := range l.batch() {
		var lacking, unanswered []string
		for _, p := range partitions {
			follows := p.Leader != n.ID && slices.Contains(p.ISR, n.ID)
			switch ready, answered := loaded[facts.ReplicaKey{PartitionKey: p.Key(), Broker: n.ID}]; {
			case !follows || ready:
			case answered:
				lacking = append(lacking, partitionName(p.Topic, p.Partition))
			default:
				unanswered = append(unanswered, partitionName(p.Topic, p.Partition))
			}
		}
		if len(lacking) > 0 {
			l.bad(n.Name(), "%s does not know the remote segments of %s", n.Name(), listed(lacking, ", "))
		} else if len(unanswered) > 0 {
			l.unsure("%s or the leader has not reported the last tiered offset of %s", n.Name(), listed(unanswered, ", "))
		}
	}
	l.pass("no partition's leader reports remote segments that the restarted brokers do not know")
}
