package gates

import (
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// TopicIDsStored is evaluated before the ZooKeeper-mode controller is restarted or replaced. Preflight may be
// weeks old by then.
const TopicIDsStored = "topic-ids-stored"

var topicIDsStoredGate = availability(TopicIDsStored, "MIG199", "ZooKeeper has the ID of every topic that has one on the brokers.",
	"A topic's znode has lost its topic ID.", judgeTopicIDsStored).
	with(Profile{Traits: ForbidsStops | ReadOnDemand,
		ManualCheck: "if a tool has changed a topic with --zookeeper, `/brokers/topics/TOPIC` still has the topic_id that is in the replicas' partition.metadata files"})

func judgeTopicIDsStored(l *look) {
	l.todo = advice{"The next controller would assign a new ID, and the topic's replicas would reject it and stop replicating.",
		"Do not restart the controller. Run " + cmdline.For(l.migration(), "migrator migration repair").Code() + ", which writes the ID back, and stop using tools that write to ZooKeeper directly (--zookeeper)."}
	if scan := aged(l.v, l.v.Snapshot.ZKTopics, topicsRule(l.v)); l.v.Revert && !scan.Known() && !scan.Begun().IsZero() &&
		l.v.Step != nil && l.v.Now.Sub(l.v.Step.NotBefore) > 2*topicsMaxAge { // an unknown gate cannot be overridden
		l.todo = advice{"A znode may have lost its topic ID.", "Run " + cmdline.For(l.migration(), "migrator preflight").Code() + " to find the cause. To continue the revert without this check, override the gate."}
		l.bad("unread topics", "the topics in ZooKeeper cannot be read: %s", sanitize.Cause(scan.Cause()))
		return
	}
	topics, scanned := useAged(l, "topics in ZooKeeper", l.v.Snapshot.ZKTopics, topicsRule(l.v))
	md, described := use(l, "the brokers' metadata", l.v.Snapshot.Metadata)
	if !scanned || !described {
		return
	}
	for _, t := range repairable(topics.WithoutID(md)) {
		l.bad("topic "+sanitize.Line(t.Topic), "the znode of topic %s has no topic_id, but the brokers use %s", sanitize.Line(t.Topic), sanitize.Line(t.Served))
	}
	l.pass("none of %s has lost its ID", humanize.Count(len(topics.Topics), "topic", "topics"))
}

func repairable(list []facts.TopicIDs) []facts.TopicIDs {
	return slices.DeleteFunc(list, func(t facts.TopicIDs) bool { _, ok := t.Lost(); return !ok })
}

// LostTopicIDs are the topics that can be repaired. Preflight knows more of them, because it reads the disks.
func LostTopicIDs(snap facts.Snapshot) (lost []facts.TopicIDs, known bool) {
	if p, ok := snap.Preflight.Get(); ok && len(p.LostTopicIDs) > 0 {
		return p.LostTopicIDs, true
	}
	topics, scanned := snap.ZKTopics.Get()
	md, described := snap.Metadata.Get()
	return repairable(topics.WithoutID(md)), scanned && described
}
