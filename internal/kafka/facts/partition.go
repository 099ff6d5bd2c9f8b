package facts

import "slices"

// ISRWithout returns the in-sync replicas that remain while the brokers for which
// down reports true are stopped.
func (p Partition) ISRWithout(down func(broker int32) bool) []int32 {
	return slices.DeleteFunc(slices.Clone(p.ISR), down)
}

// SurvivesRestart reports whether the partition, with a full ISR, still accepts
// acks=all writes while one of its replicas is stopped.
func (p Partition) SurvivesRestart(minISR int) bool { return len(p.Replicas) > max(minISR, 1) }

// OutOfSync returns the replicas that are missing from the ISR. Like Kafka's metrics, it leaves
// out those that a reassignment is still adding.
func (p Partition) OutOfSync() []int32 {
	if len(p.ISR) >= len(p.Replicas) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool {
		return slices.Contains(p.ISR, id) || slices.Contains(p.Move.Get().Adding, id)
	})
}

// UnderReplicated reports whether any replica is out of sync.
func (p Partition) UnderReplicated() bool { return len(p.OutOfSync()) > 0 }

// NoTopicID is the zero UUID, which Kafka reports for a topic without an ID.
const NoTopicID = "AAAAAAAAAAAAAAAAAAAAAA"

// ID returns the topic ID, or "" for a topic that has none.
func (p Partition) ID() string {
	if p.TopicID == NoTopicID {
		return ""
	}
	return p.TopicID
}
