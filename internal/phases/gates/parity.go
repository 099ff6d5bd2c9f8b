package gates

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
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
	scan time.Time // begun of the compared scan; zero: none yet
	last Comparison
	// first is, by difference with the values of both sides, the begin of the
	// first scan in a row that showed it.
	first map[string]time.Time
}

func (p parityMemory) observe(v *View) parityMemory {
	scan := aged(v, v.Snapshot.ZKTopics, topicsRule(v))
	zk, okZK := scan.Get()
	deleting, okDel := fresh(v, v.Snapshot.Deleting).Get()
	lg, okLog := fresh(v, v.Snapshot.Log).Get()
	if !okZK || !okDel || !okLog || !scan.Begun().After(p.scan) {
		return p
	}
	found := Compare(zk, lg.Image, deleting, v.Settings.CanaryTopic, p.last)
	next := parityMemory{scan: scan.Begun(), last: found, first: map[string]time.Time{}}
	for _, d := range found.Differences() {
		next.first[d] = scan.Begun()
		if first, ok := p.first[d]; ok {
			next.first[d] = first
		}
	}
	return next
}

// Differing is how many differences the newest comparison found.
func (m Memory) Differing() int { return len(m.parity.last.Topics) + len(m.parity.last.Settings) }

const Parity = "parity"

var parityGate = availability(Parity, "MIG137", "ZooKeeper and the KRaft metadata log contain the same topics, configs, quotas, SCRAM credentials and ACLs.",
	"ZooKeeper and the KRaft metadata log differ.", judgeParity, StateMigration)

// judgeParity: a topic that only one store has can cost its records, and nobody
// may accept that. A config, quota, credential or ACL may be one that Kafka never
// copies: a person who knows it accepts it by the gate's name.
func judgeParity(l *look) {
	l.todo = ParityToDo
	s := l.v.Snapshot
	zk, okZK := useAged(l, "topics in ZooKeeper", s.ZKTopics, topicsRule(l.v))
	_, okDel := use(l, "/admin/delete_topics", s.Deleting)
	_, okLog := use(l, "metadata log", s.Log)
	if okZK {
		l.knowsSettings(zk)
	}
	if !okZK || !okDel || !okLog {
		return
	}
	p := l.v.Memory.parity
	var confirmed, once []string
	for _, d := range keys(p.first) {
		switch {
		case p.scan.Sub(p.first[d]) < parityLook:
			once = append(once, d)
		case slices.Contains(p.last.Settings, d):
			l.bad(d, "%s", d)
		default:
			confirmed = append(confirmed, d)
		}
	}
	if len(confirmed) > 0 {
		l.bad("", "%s, confirmed by two scans: %s", humanize.Count(len(confirmed), "difference", "differences"), listed(confirmed, "; "))
	}
	if len(once) > 0 {
		l.unsure("%s found in one scan; checking again: %s", humanize.Count(len(once), "difference", "differences"), listed(once, "; "))
	}
	l.pass("ZooKeeper and the metadata log agree on %s", p.last.Counted())
}

// knowsSettings: without them only topics were compared.
func (l *look) knowsSettings(zk facts.ZKTopics) {
	if !zk.Settings.Known() {
		l.unsure("configs, quotas and ACLs in ZooKeeper: %s", sanitize.Cause(zk.Settings.Cause()))
	}
}

// differences names each one with what both sides say, sorted by topic.
// Topics that ZooKeeper is about to delete count as gone there.
func differences(zk facts.ZKTopics, log map[string]kraftlog.Topic, deleting []string) []string {
	inZK := maps.Clone(zk.Topics)
	for _, name := range deleting {
		delete(inZK, name)
	}
	var out []string
	for _, name := range keys(inZK) {
		topic, ok := log[name]
		if !ok {
			out = append(out, fmt.Sprintf("topic %s is only in ZooKeeper", sanitize.Line(name)))
			continue
		}
		out = append(out, topicDifferences(name, inZK[name], topic)...)
	}
	for _, name := range keys(log) {
		if _, ok := inZK[name]; !ok {
			out = append(out, fmt.Sprintf("topic %s is only in the metadata log", sanitize.Line(name)))
		}
	}
	return out
}

func topicDifferences(name string, zk facts.ZKTopic, log kraftlog.Topic) []string {
	switch {
	case !zk.HasID:
		return []string{fmt.Sprintf("topic %s has no ID in ZooKeeper", sanitize.Line(name))}
	case zk.ID != log.ID:
		return []string{fmt.Sprintf("topic %s has ID %s in ZooKeeper and %s in the metadata log", sanitize.Line(name), sanitize.Line(zk.ID), log.ID)}
	}
	var out []string
	if len(zk.Partitions) != len(log.Partitions) {
		out = append(out, fmt.Sprintf("topic %s has %d partitions in ZooKeeper and %d in the metadata log", sanitize.Line(name), len(zk.Partitions), len(log.Partitions)))
	}
	for _, number := range keys(zk.Partitions) {
		p, ok := log.Partitions[number]
		if !ok {
			continue // the counts differ, or another number is missing below
		}
		if d := partitionDifference(zk.Partitions[number], p); d != "" {
			out = append(out, partitionName(name, number)+": "+d)
		}
	}
	for _, number := range keys(log.Partitions) {
		if _, ok := zk.Partitions[number]; !ok {
			out = append(out, partitionName(name, number)+" is only in the metadata log")
		}
	}
	return out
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
