package findings

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

const lostTopicID = "MIG212"

var topicsWithoutID = row{Row{Code: lostTopicID, Severity: Block, Kind: gates.Safety, Copy: true, Gate: gates.TopicIDsStored, Title: "A topic's znode has no topic ID, or not the ID that the brokers use.",
	Why:       "The next ZooKeeper-mode controller uses a different ID, which the replicas reject, so they stop replicating. A KRaft controller aborts the metadata migration.",
	Reference: "KAFKA-14190, KIP-516"}, checkTopicsWithoutID}

func checkTopicsWithoutID(l *look) {
	assigned, ids := l.assignsTopicIDs(), l.topicIDs()
	first := ""
	if slices.ContainsFunc(l.topics(), func(t topic) bool { _, lost := ids[t.name].Lost(); return lost && t.fault == "" }) {
		first = "Repair the lost topic IDs first. " // the restart that assigns one ID would replace them
	}
	for _, t := range l.topics() {
		all := ids[t.name]
		raw, err := base64.RawURLEncoding.DecodeString(t.id)
		switch id, lost := all.Lost(); {
		case t.fault != "":
		case lost:
			l.lostIDs, l.breaksRestart = append(l.lostIDs, all), true
			l.found(t.path, fmt.Sprintf("the brokers use the topic ID %s, but the znode has %s", id, cmp.Or(t.id, "none")),
				"Do not restart a broker. Run "+cmdline.For(l.s.Migration.Name, "migrator migration repair").Code()+", which writes this ID back. Then stop using tools that write to ZooKeeper directly (--zookeeper).")
		case t.id == "" && len(all.InUse()) > 1:
			l.found(t.path, "no topic_id, and the brokers use different IDs: "+some(all.InUse()),
				"Do not restart the controller. Find the replicas whose partition.metadata differs from that of the in-sync replicas, and reassign the partitions away from them. Then run preflight again.")
		case !t.hasID && assigned:
		case t.id == "" && !l.inspectedAllLogDirs():
			l.found(t.path, "no topic_id, and not every replica could be inspected",
				first+"Check that no replica of the topic has a partition.metadata file. Only then restart the broker that is the controller; its successor assigns an ID.")
		case t.id == "":
			l.found(t.path, "no topic_id, and no replica has one", first+"Restart the broker that is the controller. With inter.broker.protocol.version 2.8 or newer, its successor assigns an ID.")
		case err != nil || len(raw) != 16:
			l.found(t.path, "topic_id "+t.id+" is not a valid ID", deleteOrRepair)
		case t.id == facts.NoTopicID:
			l.found(t.path, "topic_id is the reserved all-zero ID", deleteOrRepair)
		}
	}
	if len(l.items) > 0 {
		l.concerns(l.brokerNodes()...) // the remedies depend on their disks
	}
}

func (l *look) inspectedAllLogDirs() bool {
	probe := look{s: l.s}
	probe.eachBrokerFolder(true, func(config.Node, string, Folder) {})
	return len(probe.gaps) == 0 && probe.cause == ""
}

// replicaDir is a partition directory on a broker.
type replicaDir struct {
	topic topic
	// assigned is false for a directory that a reassignment or a deletion has left behind.
	assigned bool
	partition
}

// needsTopicID is false for a replica whose topic has no ID, which MIG212 reports.
func (d replicaDir) needsTopicID() bool { return !d.assigned || d.topic.id != "" }

// replicaDirs returns a function that resolves a directory name to its topic and partition.
func (l *look) replicaDirs() func(broker int32, name string) replicaDir {
	byName := map[string]topic{}
	for _, t := range l.topics() {
		byName[t.name] = t
	}
	return func(broker int32, name string) replicaDir {
		at := strings.LastIndexByte(name, '-')
		number, ok := plainID(name[at+1:])
		out := replicaDir{topic: byName[name[:max(at, 0)]]}
		if i, found := slices.BinarySearchFunc(out.topic.partitions, number, func(p partition, n int32) int { return int(p.number - n) }); ok && found {
			out.partition = out.topic.partitions[i]
			out.assigned = slices.Contains(out.replicas, broker)
		}
		return out
	}
}

// topicIDs returns the IDs of each topic in its znode, in the brokers' metadata and on its
// replicas' disks.
func (l *look) topicIDs() map[string]facts.TopicIDs {
	md, _ := l.s.Snapshot.Metadata.Get()
	out, served, lookup := map[string]facts.TopicIDs{}, md.TopicIDs(), l.replicaDirs()
	for _, t := range l.topics() {
		out[t.name] = facts.TopicIDs{Topic: t.name, Stored: t.id, Served: served[t.name]}
	}
	l.eachBrokerFolder(false, func(n config.Node, _ string, f Folder) {
		for name, id := range f.TopicIDs {
			dir := lookup(n.ID, name)
			if ids := out[dir.topic.name]; dir.assigned && id != "" && id != facts.NoTopicID && !slices.Contains(ids.OnDisk, id) {
				ids.OnDisk = append(ids.OnDisk, id)
				out[dir.topic.name] = ids
			}
		}
	})
	return out
}

var partitionsWithoutID = row{Row{Code: "MIG358", Severity: Block, Kind: gates.Safety, Title: "A partition directory has no topic ID, or the wrong one.",
	Why: "The broker fails to start in KRaft mode, or it exits when it receives metadata for the partition.", Reference: "KAFKA-16814"}, checkPartitionsWithoutID}

// checkPartitionsWithoutID checks partition.metadata, because KRaft mode identifies a partition by
// its topic ID.
func checkPartitionsWithoutID(l *look) {
	quiet := look{s: l.s} // other findings report what cannot be read in ZooKeeper
	ids, lookup, assigned := quiet.topicIDs(), quiet.replicaDirs(), l.assignsTopicIDs()
	leaderOK, znodesRead := l.leadersWithCorrectID(lookup), len(quiet.gaps) == 0 && quiet.cause == ""
	l.eachBrokerFolder(false, func(n config.Node, dir string, f Folder) {
		report := func(name, seen string, hasFile bool) {
			replica, fix := lookup(n.ID, name), "Keep the directory, because the partition's assignment is unknown. Fix the findings about ZooKeeper, and run preflight again."
			if znodesRead && replica.topic.fault == "" {
				fix = partitionIDRemedy(replica, leaderOK[name], hasFile)
			}
			l.about(n).found(n.Name()+" "+dir+"/"+name, seen, fix)
		}
		for _, name := range f.Bare {
			if !assigned && lookup(n.ID, name).needsTopicID() {
				report(name, "no partition.metadata", false)
			}
		}
		for name, id := range f.TopicIDs {
			if strings.HasSuffix(name, "-delete") || strings.HasSuffix(name, "-stray") || strings.HasSuffix(name, "-future") || name == metadataFolder {
				continue
			}
			t := lookup(n.ID, name).topic
			switch _, lost := ids[t.name].Lost(); {
			case id == facts.NoTopicID || id == "":
				report(name, "partition.metadata has no topic ID", true)
			case t.id != "" && t.id != id && !lost:
				report(name, fmt.Sprintf("topic ID %s, but %s has %s", id, t.path, t.id), true)
			}
		}
	})
}

// leadersWithCorrectID returns the partitions whose leader has the znode's topic ID on disk.
func (l *look) leadersWithCorrectID(lookup func(int32, string) replicaDir) map[string]bool {
	out := map[string]bool{}
	l.eachBrokerFolder(false, func(n config.Node, _ string, f Folder) {
		for name, id := range f.TopicIDs {
			if dir := lookup(n.ID, name); dir.assigned && id == dir.topic.id && dir.state != nil && dir.state.leader == n.ID {
				out[name] = true
			}
		}
	})
	return out
}

// partitionIDRemedy never advises removing what may be the only copy of a partition.
func partitionIDRemedy(dir replicaDir, leaderHasCorrectID, hasFile bool) string {
	switch {
	case !dir.assigned:
		return "The partition is not assigned to this broker. Stop the broker, move the directory out of the log directory, and start it."
	case !hasFile:
		return "Keep the directory. Restart the broker, which then writes the file."
	case leaderHasCorrectID:
		return "The leader has the correct ID. Stop this broker, move the directory out of the log directory, and start the broker, which replicates the partition again. Wait for a full ISR before the next broker."
	default:
		return "Keep the directory, because it may have the only copy of the data. On one broker at a time, stop it, delete only partition.metadata in this directory, and start it. The broker then writes the ID from ZooKeeper. " +
			"The partition can be unavailable until the last of these brokers has restarted, so do not wait for its ISR in between."
	}
}
