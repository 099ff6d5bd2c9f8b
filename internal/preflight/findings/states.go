package findings

import (
	"encoding/json"
	"fmt"
	"slices"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

var missingStates = row{Row{Code: "MIG215", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "A partition state znode is missing or cannot be parsed.",
	Why:       "Kafka then treats every replica as in sync at epoch 0, so a stale replica can become the leader and records are silently lost.",
	Reference: "Kafka 3.9 ZkTopicMigrationClient"}, checkMissingStates}

// checkMissingStates reports missing or invalid partition states. Kafka replaces a missing state
// with one that has every replica in sync at epoch 0.
func checkMissingStates(l *look) {
	const unserved = "No broker serves the partition. If no replica has a directory for it, delete its state znode if there is one. Then restart the broker that holds /controller; its successor creates the state. " +
		"If a replica has a directory, get expert help before any restart. Do not restore the state from a backup, because an old ISR can make a stale replica the leader."
	for _, t := range l.topics() {
		byFault := map[string][]partition{}
		for _, p := range t.partitions {
			fault := stateFault(p)
			if fault == "" {
				continue
			}
			if served, ok := l.servedPartition(t.name, p.number); ok {
				l.found(t.path, fmt.Sprintf("partition %d: %s", p.number, fault), l.stateRemedy(t, served))
			} else {
				byFault[fault] = append(byFault[fault], p)
			}
		}
		for _, fault := range sortedKeys(byFault) {
			l.found(t.path, fmt.Sprintf("partitions %s: %s", partitionsOf(byFault[fault]), fault), l.unservedRemedy(unserved))
		}
	}
}

// unservedRemedy withholds a remedy that assumes that no broker serves a partition while that is unknown.
func (l *look) unservedRemedy(remedy string) string {
	if !l.s.Snapshot.Metadata.Known() {
		return "Do not change the znode or restart a broker yet. The brokers may still serve the partition, but their metadata could not be read. Restore migrator's connection to them, and run preflight again."
	}
	return remedy
}

func stateFault(p partition) string {
	if p.state != nil && len(p.replicas) > 0 && slices.ContainsFunc(p.state.isr, func(id int32) bool { return !slices.Contains(p.replicas, id) && !slices.Contains(p.adding, id) }) {
		return fmt.Sprintf("ISR %v contains brokers that are not replicas (%v)", p.state.isr, p.replicas)
	}
	return p.fault
}

// servedPartition returns a partition as the brokers report it, if it has a leader.
func (l *look) servedPartition(topic string, number int32) (facts.Partition, bool) {
	md, _ := l.s.Snapshot.Metadata.Get()
	i := slices.IndexFunc(md.Partitions, func(p facts.Partition) bool { return p.Partition == number && p.Topic == topic && p.HasLeader })
	if i < 0 {
		return facts.Partition{}, false
	}
	return md.Partitions[i], true
}

// stateRemedy keeps the leader and the ISR. A broker ignores a state whose leader epoch or
// znode version is lower than the one that it has.
func (l *look) stateRemedy(t topic, p facts.Partition) string {
	path := fmt.Sprintf("%s/partitions/%d/state", t.path, p.Partition)
	epoch, _ := l.s.Snapshot.ZKEpoch.Get()
	isr, _ := json.Marshal(slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return !slices.Contains(p.Replicas, id) })) // numbers always encode
	state := fmt.Sprintf(`{"version":1,"controller_epoch":%d,"leader":%d,"leader_epoch":%d,"isr":%s}`, epoch.Value, p.Leader, p.LeaderEpoch+1, isr)
	var commands []zkCommand
	for _, znode := range []string{t.path + "/partitions", fmt.Sprintf("%s/partitions/%d", t.path, p.Partition), path} {
		if _, present, _ := l.znode(znode); !present {
			commands = append(commands, zkCommand{verb: "create", path: znode})
		}
	}
	return "Do not restart the controller yet, because its successor would reset the leader epoch and the ISR. " + inShell(append(commands, zkCommand{"set", path, state})...) +
		" If the znode was ever deleted, repeat the set command until its dataVersion exceeds the highest version that the leader has logged for the partition: " +
		"see the ISR updates in server.log, and the partition epoch or zkVersion in state-change.log. A higher version is safe. " +
		"When every partition has its state, restart the broker that holds /controller."
}
