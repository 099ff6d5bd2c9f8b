package findings

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/phases/gates"
)

const deleteOrRepair = "Delete the topic with kafka-topics.sh, or restore the znode from a backup. Then run preflight again."

var brokenTopics = row{Row{Code: "MIG211", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "A topic znode cannot be parsed.",
	Why:       "The metadata migration aborts and the active controller exits, or the topic is lost.",
	Reference: "Kafka 3.9 TopicZNode"}, checkBrokenTopics}

// checkBrokenTopics: Kafka reads such a znode as a topic without partitions or
// stops the copy at it.
func checkBrokenTopics(l *look) {
	for _, t := range l.topics() {
		if t.fault != "" {
			l.found(t.path, t.fault, l.assignmentRemedy(t))
		}
	}
}

var sharedTopicIDs = row{Row{Code: "MIG213", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "Two topics have the same topic ID.",
	Why:       "KRaft identifies topics by ID, so one topic replaces the other.",
	Reference: "KIP-516"}, checkSharedTopicIDs}

func checkSharedTopicIDs(l *look) {
	byID := map[string][]string{}
	for _, t := range l.topics() {
		if t.hasID && t.id != "" {
			byID[t.id] = append(byID[t.id], t.name)
		}
	}
	for _, id := range sortedKeys(byID) {
		if names := byID[id]; len(names) > 1 {
			l.found("topic_id "+id, "topics "+some(names), Remedy("MIG213"))
		}
	}
}

var brokenAssignments = row{Row{Code: "MIG214", Severity: Block, Kind: gates.Safety, Copy: true, BreaksRestart: true, Title: "A replica assignment has missing partitions, or empty or duplicate replicas.",
	Why:       "The metadata migration aborts, or it creates partitions that no broker can serve.",
	Reference: "Kafka 3.9 ZkTopicMigrationClient"}, checkBrokenAssignments}

// checkBrokenAssignments: partitions that nobody could serve after the copy.
func checkBrokenAssignments(l *look) {
	for _, t := range l.topics() {
		if t.fault != "" {
			continue
		}
		if len(t.partitions) == 0 && len(t.oddKeys) == 0 {
			l.found(t.path, "the topic has no partitions", l.assignmentRemedy(t))
		}
		if len(t.oddKeys) > 0 {
			l.found(t.path, "partition keys that are not numbers: "+some(t.oddKeys), l.assignmentRemedy(t))
		}
		gap := false
		for i, p := range t.partitions {
			switch {
			case int(p.number) != i && !gap:
				gap = true
				l.found(t.path, fmt.Sprintf("partition %d is missing", i), l.assignmentRemedy(t))
			case len(p.replicas) == 0:
				l.found(t.path, fmt.Sprintf("partition %d has no replicas", p.number), l.assignmentRemedy(t))
			case duplicate(p.replicas) || slices.Min(p.replicas) < 0:
				l.found(t.path, fmt.Sprintf("partition %d has the replicas %v, which include a duplicate or an invalid broker ID", p.number, p.replicas), l.assignmentRemedy(t))
			}
		}
	}
}

// assignmentRemedy rebuilds the znode from the brokers' metadata, which is newer than any backup.
func (l *look) assignmentRemedy(t topic) string {
	if znode, ok := l.servedAssignment(t.name); ok {
		return "Do not restart a broker yet, because the next controller would load this znode. Write back the assignment that the brokers report, and start a controller election. " +
			inShell(zkCommand{"set", t.path, znode}, deleteController)
	}
	return l.unservedRemedy("The brokers report no valid assignment. To keep the topic's data, write the znode with the topic ID from partition.metadata and the brokers that have each partition's directory, then delete /controller. " +
		"Otherwise, delete the topic with kafka-topics.sh. If Kafka does not know the topic, remove its znode with deleteall in zookeeper-shell.sh.")
}

// servedAssignment is the content of a topic's znode according to the brokers, if that is valid.
func (l *look) servedAssignment(name string) (string, bool) {
	md, _ := l.s.Snapshot.Metadata.Get()
	znode := struct {
		Version    int               `json:"version"`
		ID         string            `json:"topic_id,omitempty"`
		Partitions map[int32][]int32 `json:"partitions"`
	}{Version: 1, Partitions: map[int32][]int32{}}
	last := int32(-1)
	for _, p := range md.Partitions {
		if p.Topic != name {
			continue
		}
		if len(p.Replicas) == 0 || duplicate(p.Replicas) || slices.Min(p.Replicas) < 0 {
			return "", false
		}
		if p.ID() != "" {
			znode.Version, znode.ID = 3, p.ID()
		}
		znode.Partitions[p.Partition], last = p.Replicas, max(last, p.Partition)
	}
	data, err := json.Marshal(znode)
	return string(data), err == nil && last >= 0 && int(last) == len(znode.Partitions)-1 && legalTopic.MatchString(name)
}

func duplicate(ids []int32) bool {
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			return true
		}
	}
	return false
}

var legalTopic = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)

var illegalNames = row{Row{Code: "MIG218", Severity: Warn, Copy: true, Title: "A topic has an invalid name.",
	Why:       "The topic is migrated, but clients cannot use or delete it by name.",
	Reference: "Kafka 3.9 Topic.validate"}, checkIllegalNames}

// checkIllegalNames: Kafka's Topic.validate; no client can use such a topic.
func checkIllegalNames(l *look) {
	for _, t := range l.topics() {
		if !legalTopic.MatchString(t.name) {
			l.found(t.path, "Kafka clients reject this name", "The topic was not created by Kafka. "+deleteMisnamed(t.name))
		}
	}
}

var namesWithSpaces = row{Row{Code: "MIG461", Severity: Block, Kind: gates.Availability, Copy: true, BreaksRestart: true, Title: "A topic name contains whitespace.",
	Why:       "A broker with one of its replicas cannot parse its checkpoint files, so it can exit when it restarts or gets a new partition.",
	Reference: "Kafka 3.9 OffsetCheckpointFile"}, checkNamesWithSpaces}

func checkNamesWithSpaces(l *look) {
	for _, t := range l.topics() {
		if hasWhitespace(t.name) {
			l.found(t.path, "the name contains whitespace", deleteMisnamed(t.name))
		}
	}
}

func hasWhitespace(name string) bool { return strings.ContainsAny(name, " \t\n\v\f\r") }

func deleteMisnamed(topic string) string {
	fix := "Do not use kafka-topics.sh --delete, which reads the name as a pattern and can delete other topics. If the topic is not needed, mark it for deletion. " +
		inShell(zkCommand{verb: "create", path: "/admin/delete_topics/" + topic})
	if hasWhitespace(topic) {
		fix += " " + spaceInTopic
	}
	return fix
}

var collidingNames = row{Row{Code: "MIG219", Severity: Info, Copy: true, Title: "Topic names differ only in dots and underscores.",
	Why:       "Their metrics collide, as they did before the migration.",
	Reference: "KAFKA-2337"}, checkCollidingNames}

// checkCollidingNames: metrics spell a dot as an underscore.
func checkCollidingNames(l *look) {
	bySpelling := map[string][]string{}
	for _, t := range l.topics() {
		spelling := strings.ReplaceAll(t.name, ".", "_")
		bySpelling[spelling] = append(bySpelling[spelling], t.name)
	}
	for _, spelling := range sortedKeys(bySpelling) {
		if names := bySpelling[spelling]; len(names) > 1 {
			l.found("topics "+some(names), "they differ only in dots and underscores", "No action is needed for the migration. If you delete one of them, you cannot create it again while the other exists.")
		}
	}
}

var offlinePartitions = row{Row{Code: "MIG216", Severity: Block, Kind: gates.Availability, Copy: true, Gate: gates.NoOffline, Title: "A partition is offline.",
	Why:       "It stays offline after the migration, and each restart makes it harder to find the replica that has its data.",
	Reference: "Kafka 3.9 documentation, preparing for migration"}, checkOfflinePartitions}

// checkOfflinePartitions have no leader, as ZooKeeper has it, though a broker that
// could lead is alive; that none is has a code of its own (ghosts).
func checkOfflinePartitions(l *look) {
	live, ok := l.liveIDs()
	l.perTopic(func(p partition) bool {
		return ok && p.state != nil && p.state.leader < 0 && slices.ContainsFunc(p.replicas, func(id int32) bool { return live[id] })
	}, "no leader", "Bring back the broker that holds the last in-sync replica. migrator never triggers an unclean leader election; that is your decision.")
}

var shortISR = row{Row{Code: "MIG217", Severity: Block, Kind: gates.Availability, Copy: true, Gate: gates.ISRFull, Title: "A partition is under-replicated.",
	Why:       "Its brokers cannot be restarted safely, so the rolling restart waits.",
	Reference: "Kafka 3.9 documentation, preparing for migration"}, checkShortISR}

// checkShortISR are partitions with a leader and a living replica that is not in sync.
func checkShortISR(l *look) {
	live, ok := l.liveIDs()
	l.perTopic(func(p partition) bool {
		return ok && p.state != nil && p.state.leader >= 0 && !duplicate(p.replicas) &&
			slices.ContainsFunc(p.replicas, func(id int32) bool {
				return live[id] && !slices.Contains(p.state.isr, id) && !slices.Contains(p.adding, id)
			})
	}, "a live replica is out of the ISR",
		"Find out why the replica is not catching up (for example, a full or offline disk or a slow network), and wait until the ISR is complete.")
}

// perTopic notes one place for each topic with such partitions.
func (l *look) perTopic(is func(partition) bool, what, fix string) {
	for _, t := range l.topics() {
		var hit []partition
		for _, p := range t.partitions {
			if is(p) {
				hit = append(hit, p)
			}
		}
		if len(hit) > 0 {
			l.found("topic "+t.name, fmt.Sprintf("partitions %s: %s", partitionsOf(hit), what), fix)
		}
	}
}

var unavailableInRoll = row{Row{Code: "MIG283", Severity: Warn, Title: "Some partitions become unavailable while a broker restarts.",
	Why:       "A partition with one replica, or with min.insync.replicas equal to its replication factor, rejects writes while one of its brokers restarts. Each broker restarts twice during a migration.",
	Reference: "Kafka 3.9 documentation, min.insync.replicas"}, checkUnavailableInRoll}

// checkUnavailableInRoll are topics that no order of restarts can spare.
func checkUnavailableInRoll(l *look) {
	least, known := need(l, "the effective min.insync.replicas", l.s.Snapshot.MinISR, describable)
	brokers := len(l.brokerNodes())
	for _, t := range l.topics() {
		one, tight := []partition{}, []partition{}
		want, told := least[t.name]
		for _, p := range t.partitions {
			switch {
			case len(p.replicas) == 1:
				one = append(one, p)
			case known && told && len(p.replicas) > 0 && want >= len(p.replicas):
				tight = append(tight, p)
			}
		}
		if len(one) > 0 {
			l.found("topic "+t.name, "partitions "+partitionsOf(one)+" have one replica", downtimeRemedy(1, brokers))
		}
		if len(tight) > 0 {
			l.found("topic "+t.name, fmt.Sprintf("partitions %s: min.insync.replicas is %d, which equals the replication factor", partitionsOf(tight), want), downtimeRemedy(len(tight[0].replicas), brokers))
		}
	}
}

// downtimeRemedy offers only what the number of brokers allows.
func downtimeRemedy(replicas, brokers int) string {
	const listed = " The plan lists these partitions again."
	switch {
	case brokers == 1:
		return "Schedule downtime for all clients, because the cluster has only one broker." + listed
	case replicas == 1:
		return "Add replicas, or notify the topic's producers and consumers." + listed
	case replicas >= brokers:
		return "Notify the topic's producers, or lower min.insync.replicas if you accept the lower durability." + listed
	default:
		return Remedy("MIG283") + listed
	}
}
