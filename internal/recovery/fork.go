package recovery

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// Fork is a broker that has metadata from a history that a recovery discarded.
type Fork struct {
	Node     int32  `json:"node"`
	Running  bool   `json:"running"`
	Evidence string `json:"evidence"`
	// Changes are the topics and configs that exist only in the broker's metadata log.
	Changes []string `json:"-"`
	// Replicas are its forked partitions. They are inspected only on a stopped broker, for a plan.
	Replicas []ForkedReplica `json:"-"`
}

// ForkedReplica is a partition directory with records that the partition's leader lacks.
type ForkedReplica struct {
	Dir string
	Why string
	// Keep is the reason why the replica must stay in place. It is empty if the replica can be
	// moved aside.
	Keep string
	// Pending: its leader did not answer, so it may be compared in a moment.
	Pending bool
}

// Text describes what happens to the replica.
func (r ForkedReplica) Text() string {
	if r.Pending {
		return fmt.Sprintf("%s is not compared yet: %s", sanitize.Line(r.Dir), r.Why)
	}
	if r.Keep != "" {
		return fmt.Sprintf("%s stays in place (%s): %s", sanitize.Line(r.Dir), r.Keep, r.Why)
	}
	return fmt.Sprintf("%s is set aside: %s", sanitize.Line(r.Dir), r.Why)
}

// ForkedLog returns evidence that a broker's metadata log belongs to a discarded history, or "".
// Within one history, an uncommitted tail is normal, and Kafka truncates it.
func ForkedLog(own, history *kraftlog.Stored) string {
	if !recoveredSince(own.Epoch, history.Epoch) {
		return ""
	}
	switch relation, shared := own.CompareLogs(history); relation {
	case kraftlog.Forked, kraftlog.Conflict:
		return fmt.Sprintf("its metadata log has records from offset %d on that the recovery dropped", shared)
	case kraftlog.Apart:
		return "its metadata log is from before the recovery, and too old to compare"
	}
	return ""
}

// ForkedSnapshot returns evidence that one of a broker's snapshots belongs to a discarded history,
// or "". Kafka truncates the log of such a broker, but still loads the snapshot.
func ForkedSnapshot(snapshots []kraftlog.Position, history *kraftlog.Stored) string {
	for _, at := range snapshots {
		if at.End > 0 && recoveredSince(at.Epoch, history.Epoch) && !history.Contains(at) {
			return fmt.Sprintf("it has a metadata snapshot (%s) of the history that the recovery dropped", at)
		}
	}
	return ""
}

// Deviations returns a sorted list of the metadata that a broker serves but the metadata log lacks.
// Missing topics do not count, because a broker also omits those that the principal may not
// describe.
func Deviations(served facts.Metadata, image kraftlog.Image) []string {
	var out []string
	for _, p := range served.Partitions {
		topic := image.Topics[p.Topic]
		switch known, exists := topic.Partitions[p.Partition]; {
		case topic.ID != p.TopicID:
			out = append(out, fmt.Sprintf("it serves the topic %s, which does not exist", sanitize.Line(p.Topic)))
		case !exists:
			out = append(out, fmt.Sprintf("it serves the partition %s-%d, which does not exist", sanitize.Line(p.Topic), p.Partition))
		case known.LeaderEpoch != p.LeaderEpoch:
			out = append(out, fmt.Sprintf("it serves %s-%d at leader epoch %d instead of %d", sanitize.Line(p.Topic), p.Partition, p.LeaderEpoch, known.LeaderEpoch))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// EpochReused reports whether a replica's newest leader epoch may have been assigned again after
// the recovery. Kafka then treats different records as identical. That is possible only if the
// recovery did not raise the epochs. atFork is -1 if unknown.
func EpochReused(replica, atFork, current int32) bool {
	return current < kraftlog.LeaderEpochMargin && replica > atFork
}

// raiseEpochs makes the Force step skip the leader epochs and producer IDs that the lost voters may
// have assigned, and lists the follow-up tasks for unreachable brokers.
func (b *builder) raiseEpochs() {
	if len(b.Losses) == 0 {
		return
	}
	risk := "It can serve topics and leaders that no longer exist, and it deletes the records that only it holds."
	if err := b.log.CanRaiseEpochs(); err != nil {
		b.Price = append(b.Price, "Leader epochs and producer IDs CANNOT be raised: "+sanitize.Cause(err.Error())+".")
		risk = "It can rejoin the ISR with different records, and records that are acknowledged after this recovery are then lost."
	} else {
		b.RaiseEpochs = true
		b.Price = append(b.Price, "Every leader epoch and the next producer ID are raised past those that the lost controllers may have handed out. Clients see this as one leader change for each partition.")
	}
	unread := idsOf(slices.DeleteFunc(b.survey.hostsWithRole(cluster.Broker), func(m Host) bool { return m.Unread == "" }))
	who := "A broker from the lost site"
	if len(unread) > 0 {
		who += " (brokers " + humanize.Numbers(unread) + " were not read)"
	}
	b.Price = append(b.Price, who+" must not start before `migrator quorum rejoin` has inspected it, because Kafka cannot fence it. "+risk)
}

// setForksAside comes before every other step of a return: a stopped broker may be
// started at any time, and a later restart may wait for it.
func (b *builder) setForksAside(members []Host) {
	for _, fork := range b.survey.Forks {
		m := b.survey.Machine(fork.Node)
		for _, member := range members {
			b.recordPlace(member) // the step reads the log of whichever leads
		}
		held := Held{Node: m.ID, Note: fork.Evidence, Changes: slices.Clone(fork.Changes)}
		for _, r := range fork.Replicas {
			held.Changes = append(held.Changes, r.Text())
		}
		switch {
		case m.Combined(): // its metadata log is set aside when it joins the quorum
			b.addStep(SetForkAside, m, "set aside the forked partitions of "+m.Name())
		case fork.Running:
			b.addStep(RestartFork, m, "restart "+m.Name()+", and set aside its metadata log and its forked partitions")
			b.Price = append(b.Price, fmt.Sprintf("Broker %d serves wrong metadata, so it is restarted without waiting for other replicas.", m.ID))
		default:
			b.addStep(SetForkAside, m, "set aside the metadata log and the forked partitions of "+m.Name())
			b.Left = append(b.Left, "Start "+m.Name()+" after this plan has ended.")
		}
		b.Held = append(b.Held, held)
	}
	if len(b.survey.Forks) > 0 {
		b.Price = append(b.Price, "Forked directories are renamed to NAME.ID-stray, and nothing is deleted. The broker replicates those partitions again, which takes as much disk space again. Read the old records with kafka-dump-log.sh, and delete the directories when you no longer need them.")
	}
}
