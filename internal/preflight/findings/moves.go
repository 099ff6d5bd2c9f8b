package findings

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/phases/gates"
)

var ghosts = row{Row{Code: "MIG221", Severity: Block, Kind: gates.Safety, Copy: true, NeedsEveryNode: true, Title: "A replica assignment includes a broker that is not running.",
	Why:       "The metadata migration waits indefinitely for it to register: Still waiting for ZK brokers found in metadata to register with KRaft.",
	Reference: "Kafka 3.9 KRaftMigrationDriver"}, checkGhosts}

// checkGhosts are brokers that assignments name and that are not there. The copy
// waits for each of them (KRaftMigrationDriver: "found in metadata").
func checkGhosts(l *look) {
	live, ok := l.liveIDs()
	if !ok {
		return
	}
	missing := map[int32][]string{}
	for _, t := range l.topics() {
		for _, p := range t.partitions {
			for _, id := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.replicas, p.adding, p.removing)))) {
				if !live[id] && id >= 0 {
					missing[id] = append(missing[id], fmt.Sprintf("%s-%d", t.name, p.number))
				}
			}
		}
	}
	for _, id := range sortedKeys(missing) {
		where := fmt.Sprintf("broker %d", id)
		seen := fmt.Sprintf("not running, but assigned to %d partitions: %s", len(missing[id]), some(missing[id]))
		if _, ours := l.s.Migration.Node(id); ours {
			l.found(where, seen, "Start the broker. If it is permanently gone, move its partitions away with kafka-reassign-partitions.sh.")
			continue
		}
		l.found(where, seen, "Move these partitions to other brokers with kafka-reassign-partitions.sh. Do not delete the topics first, because a deletion waits for every replica.")
	}
}

var movesInFlight = row{Row{Code: "MIG222", Severity: Warn, Copy: true, Title: "A partition reassignment is in progress.",
	Why:       "It continues during the migration, but it competes with each restarted broker for replication bandwidth.",
	Reference: "KIP-455, KAFKA-16120"}, checkMovesInFlight}

// checkMovesInFlight are reassignments that have not ended.
func checkMovesInFlight(l *look) {
	l.perTopic(func(p partition) bool { return len(p.adding)+len(p.removing) > 0 }, "replicas are being added or removed",
		"The migration can start. For shorter restarts, wait for the reassignment to finish, and pause Cruise Control and similar tools during the rolling restarts.")
}

var oldMove = row{Row{Code: "MIG223", Severity: Block, Kind: gates.Availability, Copy: true, Title: "/admin/reassign_partitions exists.",
	Why:       "The next broker that becomes the controller starts to move these partitions in the middle of the rolling restart. A KRaft controller ignores the znode.",
	Reference: "KIP-455"}, checkOldMove}

// checkOldMove is what tools of before 2.4 wrote; the next ZooKeeper controller acts
// on it, and a KRaft controller never reads it.
func checkOldMove(l *look) {
	l.leftOver("/admin/reassign_partitions", "Check whether the partitions are being moved (kafka-reassign-partitions.sh --list). If not, delete the znode: zookeeper-shell.sh CONNECT delete /admin/reassign_partitions")
}

var oldElection = row{Row{Code: "MIG224", Severity: Warn, Copy: true, Title: "A preferred leader election is pending.",
	Why:       "The next ZooKeeper-mode controller runs it in the middle of the rolling restart. A KRaft controller ignores the znode.",
	Reference: "KIP-460"}, checkOldElection}

// checkOldElection is a preferred leader election that no controller has done.
func checkOldElection(l *look) {
	l.leftOver("/admin/preferred_replica_election", "The controller deletes the znode after the election. If it remains for several minutes, delete it and run kafka-leader-election.sh --election-type preferred.")
}

// leftOver notes a znode of the old tools that is there.
func (l *look) leftOver(path, fix string) {
	if z, present, ok := l.znode(path); ok && present {
		l.found(path, fmt.Sprintf("%s, changed %s", listedMoves(z.Data), at(z.ModifiedMs)), fix)
	}
}

// listedMoves says how many partitions a znode of the old tools names.
func listedMoves(data []byte) string {
	fields, fault := object(data)
	if fault != "" {
		return fault
	}
	var list []json.RawMessage
	if fields["partitions"] == nil || json.Unmarshal(fields["partitions"], &list) != nil {
		return "it lists no partitions"
	}
	return fmt.Sprintf("it lists %d partitions", len(list))
}

var pendingDeletions = row{Row{Code: "MIG225", Severity: Block, Kind: gates.Safety, Copy: true, Gate: gates.NothingDeleting, Title: "A topic deletion is stuck.",
	Why:       "It is not migrated, so its data remains on the brokers as stray directories, or the topic reappears.",
	Reference: "KAFKA-15605, KAFKA-15799"}, checkPendingDeletions}

// checkPendingDeletions are topics whose deletion has begun and not ended.
func checkPendingDeletions(l *look) {
	live, ok := l.liveIDs()
	if !ok {
		return
	}
	t, _ := l.tree()
	l.below("/admin/delete_topics", func(name string, _ Znode) {
		z, present, ok := l.znode("/brokers/topics/" + name)
		if !ok || !present {
			return
		}
		var away []int32
		for _, p := range readTopic(name, z).partitions {
			for _, id := range p.replicas {
				if !live[id] && !slices.Contains(away, id) {
					away = append(away, id)
				}
			}
		}
		slices.Sort(away)
		switch {
		case len(away) > 0:
			l.found("topic "+name, "its deletion is waiting for brokers that are not running: "+some(away), "Start them, and wait until the topic is deleted. If one is permanently gone, start a temporary broker with its ID and an empty log directory. "+beforeEmptyDisk)
		case l.s.Tree.Begun().Sub(time.UnixMilli(created(t, name))).Abs() > gates.DeletionGrace:
			l.found("topic "+name, "its deletion started "+at(created(t, name)), "Wait until the topic is deleted. If it remains, check controller.log on the broker that holds /controller.")
		}
	})
}

func created(t Tree, topic string) int64 {
	z, _ := t.Get("/admin/delete_topics/" + topic)
	return z.CreatedMs
}

var strayMarks = row{Row{Code: "MIG226", Severity: Warn, Copy: true, Title: "A topic that does not exist is marked for deletion.",
	Why:       "The leftover marker would delete a new topic with this name.",
	Reference: "KAFKA-15605"}, checkStrayMarks}

// checkStrayMarks are marks of topics that are not there.
func checkStrayMarks(l *look) {
	l.below("/admin/delete_topics", func(name string, z Znode) {
		if _, present, ok := l.znode("/brokers/topics/" + name); ok && !present {
			l.found("/admin/delete_topics/"+name, "the topic does not exist; the marker was created "+at(z.CreatedMs), cmdline.New(deleteZnodeCommand+"%v", "/admin/delete_topics/"+name).String())
		}
	})
}
