package gates

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// parityLook is how far apart two scans must have begun to confirm a difference:
// dual write is asynchronous and lags about half a second on an idle cluster.
const parityLook = time.Second

// parityMemory is the newest whole comparison of ZooKeeper with the metadata
// log. A scan is compared once, with the log of its own round: compared again
// later, everything written since would look like a difference.
type parityMemory struct {
	scan      time.Time // begun of the compared scan; zero: none yet
	last      Comparison
	streaks   streaks
	direct    streaks // those that a failover discards
	discarded []discardedChange
	// oldest is the offset of the oldest pending change, and since which scan it has been that.
	oldest      int64
	oldestSince time.Time
}

func (p parityMemory) observe(v *View) parityMemory {
	scan := aged(v, v.Snapshot.ZKTopics, topicsRule(v))
	zk, okZK := scan.Get()
	deleting, okDel := fresh(v, v.Snapshot.Deleting).Get()
	lg, okLog := fresh(v, v.Snapshot.Log).Get()
	if !okZK || !okDel || !okLog || zk.BeforeMigration || !scan.Begun().After(p.scan) {
		return p
	}
	found := Compare(zk, lg.Image, deleting, v.Settings.CanaryTopic, p.last)
	found.epoch = lg.Epoch
	next := parityMemory{scan: scan.Begun(), last: found, streaks: p.streaks.next(found, scan.Begun(), v.Accepted)}
	next.direct, next.discarded = next.streaks.direct(lg.Image), p.withDiscarded(next, lg)
	if len(found.Pending) > 0 {
		next.oldest = slices.MinFunc(found.Pending, func(a, b Pending) int { return cmp.Compare(a.Offset, b.Offset) }).Offset
		if next.oldestSince = scan.Begun(); len(p.last.Pending) > 0 && next.oldest <= p.oldest {
			next.oldestSince = p.oldestSince
		}
	}
	return next
}

// Differing is how many differences the newest comparison found.
func (m Memory) Differing() int {
	return len(m.parity.streaks.texts(func(s streak) bool { return s.confirmed || !s.pending }))
}

const Parity = "parity"

var parityGate = availability(Parity, "MIG137", "ZooKeeper and the KRaft metadata log contain the same topics, configs, quotas, credentials, ACLs and producer IDs.",
	"ZooKeeper and the KRaft metadata log differ.", judgeParity, StateMigration).
	with(Profile{Traits: LastingOverride | SlowToRead, Remedy: ReconcileStores})

// judgeParity: a topic that only one store has can cost its records, and nobody
// may accept that. A config, quota, credential or ACL may be one that Kafka never
// copies: a person who knows it accepts it by the gate's name.
func judgeParity(l *look) {
	l.todo = parityToDo(l.migration())
	s := l.v.Snapshot
	zk, okZK := useAged(l, "topics in ZooKeeper", s.ZKTopics, topicsRule(l.v))
	_, okDel := use(l, "/admin/delete_topics", s.Deleting)
	lg, okLog := use(l, "metadata log", s.Log)
	if okZK {
		l.knowsSettings(zk)
	}
	if !okZK || !okDel || !okLog {
		return
	}
	if zk.BeforeMigration {
		l.unsure("the topics in ZooKeeper were last read before the metadata migration")
		return
	}
	p := l.v.Memory.parity
	l.todo = p.streaks.advice(l.migration(), lg.Image)
	// A revert clears stale quotas, and finalize leaves ZooKeeper. Their repair is not worth an approval or its window.
	if l.v.Revert || l.v.Plan == cluster.Finalize || l.v.ApprovalWaits {
		p.streaks = slices.DeleteFunc(slices.Clone(p.streaks), func(s streak) bool { return s.staleQuota != "" })
	}
	for _, d := range p.streaks.texts(func(s streak) bool { return s.confirmed && s.setting }) {
		l.bad(d, "%s", d)
	}
	l.harmless = len(p.streaks.texts(func(s streak) bool {
		return s.confirmed && s.setting && (s.staleQuota != "" || s.acceptedBy(l.v.Accepted))
	}))
	confirmed := p.streaks.texts(func(s streak) bool { return s.confirmed && !s.setting })
	once := p.streaks.texts(func(s streak) bool { return !s.confirmed && !s.pending })
	if slices.ContainsFunc(p.streaks, func(s streak) bool { return s.confirmed && s.noState }) {
		l.todo = missingStateToDo
	}
	if len(confirmed) > 0 {
		l.bad("", "%s, confirmed by two scans: %s", humanize.Count(len(confirmed), "difference", "differences"), listed(confirmed, "; "))
	}
	if len(once) > 0 {
		l.unsure("%s found in one scan; checking again: %s", humanize.Count(len(once), "difference", "differences"), listed(once, "; "))
	}
	suspects := p.streaks.texts(func(s streak) bool { return !s.confirmed && s.pending && s.suspect && !s.acceptedBy(l.v.Accepted) })
	if len(suspects) > 0 {
		l.unsure("ZooKeeper does not follow the changes in the metadata log; checking again: %s", listed(suspects, "; "))
	}
	// A stalled dual write must not excuse what it fails to write.
	if waited := p.scan.Sub(p.oldestSince); len(p.last.Pending) > 0 && waited >= markerGrace {
		l.unsure("ZooKeeper has been behind the metadata log for %s: %s", humanize.Duration(waited), listed(p.last.pendingUpTo(p.oldest), "; "))
	}
	l.pass("ZooKeeper and the metadata log agree on %s", p.last.Counted())
	if n := len(p.last.Pending); n > 0 {
		l.note("%s left for the next scan", humanize.Count(n, "recent change is", "recent changes are"))
	}
}

// knowsSettings: without them only topics were compared.
func (l *look) knowsSettings(zk facts.ZKTopics) {
	if !zk.Settings.Known() {
		l.unsure("configs, quotas and ACLs in ZooKeeper: %s", sanitize.Cause(zk.Settings.Cause()))
	}
}

// compareTopics names each difference with what both sides say, sorted by topic.
// Topics that ZooKeeper is about to delete count as gone there.
func (c *Comparison) compareTopics(zk facts.ZKTopics, log map[string]kraftlog.Topic, deleting []string) {
	inZK := maps.Clone(zk.Topics)
	for _, name := range deleting {
		delete(inZK, name)
	}
	for _, name := range keys(inZK) {
		if topic, ok := log[name]; ok {
			c.compareTopic(name, inZK[name], topic)
		} else {
			c.topicDiffers(name, "ID", inZK[name].ID, "topic %s is only in ZooKeeper", sanitize.Line(name))
		}
	}
	for _, name := range keys(log) {
		if _, ok := inZK[name]; !ok {
			c.triage(difference{id: differenceID{kraftlog.TopicSubject(name), "existence"}, onlyInLog: true, text: "topic " + sanitize.Line(name) + " is only in the metadata log"})
		}
	}
}

// topicDiffers records a difference in one aspect of a topic, whose value in ZooKeeper is inZK.
func (c *Comparison) topicDiffers(name, aspect, inZK, format string, args ...any) {
	c.triage(difference{id: differenceID{kraftlog.TopicSubject(name), aspect}, inZK: inZK, text: fmt.Sprintf(format, args...)})
}

func (c *Comparison) compareTopic(name string, zk facts.ZKTopic, log kraftlog.Topic) {
	switch {
	case !zk.HasID:
		c.topicDiffers(name, "ID", "", "topic %s has no ID in ZooKeeper", sanitize.Line(name))
		return
	case zk.ID != log.ID:
		c.topicDiffers(name, "ID", zk.ID, "topic %s has ID %s in ZooKeeper and %s in the metadata log", sanitize.Line(name), sanitize.Line(zk.ID), log.ID)
		return
	}
	if len(zk.Partitions) != len(log.Partitions) {
		c.topicDiffers(name, "partitions", fmt.Sprint(zk.ID, " ", len(zk.Partitions)), "topic %s has %d partitions in ZooKeeper and %d in the metadata log", sanitize.Line(name), len(zk.Partitions), len(log.Partitions))
	}
	agrees := len(zk.Partitions) == len(log.Partitions)
	for number, stored := range zk.Partitions {
		p, ok := log.Partitions[number]
		agrees = agrees && ok && partitionDifference(stored, p) == ""
	}
	if agrees { // sorting would take most of the time of a comparison
		return
	}
	for _, number := range keys(zk.Partitions) {
		p, ok := log.Partitions[number]
		if !ok {
			continue // the counts differ, or another number is missing below
		}
		if d := partitionDifference(zk.Partitions[number], p); d != "" {
			c.triage(difference{logMoved: isOlder(zk.Partitions[number], p), id: differenceID{subject: kraftlog.PartitionSubject(name, number)}, inZK: fmt.Sprint(zk.ID, zk.Partitions[number]),
				text: partitionName(name, number) + ": " + d, noState: !zk.Partitions[number].HasState}, kraftlog.TopicSubject(name))
		}
	}
	for _, number := range keys(log.Partitions) {
		if _, ok := zk.Partitions[number]; !ok {
			c.topicDiffers(name, fmt.Sprint("partition ", number), zk.ID, "%s is only in the metadata log", partitionName(name, number))
		}
	}
}

// isOlder rules out a direct change: a tool can write a partition's replicas, but only controllers write its state.
func isOlder(zk facts.ZKPartition, log kraftlog.Partition) bool {
	return zk.HasState && (zk.LeaderEpoch < log.LeaderEpoch || zk.LeaderEpoch == log.LeaderEpoch && slices.Equal(zk.Replicas, log.Replicas))
}

func partitionDifference(zk facts.ZKPartition, log kraftlog.Partition) string {
	var out []string
	if !slices.Equal(zk.Replicas, log.Replicas) {
		out = append(out, fmt.Sprintf("replicas %v in ZooKeeper, %v in the metadata log", zk.Replicas, log.Replicas))
	}
	if !zk.HasState {
		return strings.Join(append(out, "no state in ZooKeeper"), ", ")
	}
	if !slices.Equal(zk.ISR, log.ISR) && !slices.Equal(sorted(zk.ISR), sorted(log.ISR)) {
		out = append(out, fmt.Sprintf("ISR %v in ZooKeeper, %v in the metadata log", sorted(zk.ISR), sorted(log.ISR)))
	}
	if zk.LeaderEpoch != log.LeaderEpoch {
		out = append(out, fmt.Sprintf("leader epoch %d in ZooKeeper, %d in the metadata log", zk.LeaderEpoch, log.LeaderEpoch))
	}
	return strings.Join(out, ", ")
}

func sorted(ids []int32) []int32 { return slices.Sorted(slices.Values(ids)) }
