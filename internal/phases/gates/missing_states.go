package gates

import (
	"slices"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

var missingStateToDo = advice{"A topic was being created when the KRaft controller took over, and dual write fails on every change of these partitions.",
	"Do not restart any node. " +
		"The plan load creates the missing znodes. Otherwise, create /brokers/topics/TOPIC/partitions/N/state with the partition's leader and ISR, or delete the topic."}

// MissingState is a partition of the metadata log that has no state znode.
type MissingState struct {
	Topic  string
	Number int32
	kraftlog.Partition
}

// MissingStates finds partitions whose creation the KRaft controller interrupted by taking over.
// Kafka migrates them with a default state, but never creates the znode. It leaves out topics
// that dual write may be creating now.
func MissingStates(s facts.Snapshot) []MissingState {
	zk, okZK := s.ZKTopics.Get()
	lg, okLog := s.Log.Get()
	changing := inFlightOf(zk, lg.Image)
	if !okZK || !okLog || !lg.Rules() || changing == nil {
		return nil
	}
	var out []MissingState
	for _, name := range keys(zk.Topics) {
		inZK, inLog := zk.Topics[name], lg.Image.Topics[name]
		if _, busy := changing[kraftlog.TopicSubject(name)]; busy || inZK.ID != inLog.ID {
			continue
		}
		var numbers []int32
		for number, p := range inZK.Partitions {
			if _, exists := inLog.Partitions[number]; exists && !p.HasState {
				numbers = append(numbers, number)
			}
		}
		for _, number := range slices.Sorted(slices.Values(numbers)) {
			out = append(out, MissingState{name, number, inLog.Partitions[number]})
		}
	}
	return out
}
