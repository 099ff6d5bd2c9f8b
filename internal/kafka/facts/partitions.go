package facts

import (
	"maps"
	"slices"

	"migrator/internal/kafka/cluster"
)

// Rules reports whether the metadata log is authoritative for topics, which it is once the metadata
// has been migrated.
func (l Log) Rules() bool {
	return l.Image.HasState && (l.Image.State == cluster.StateMigration || l.Image.State == cluster.StatePostMigration)
}

// Partitions returns the partitions from the metadata log if it is authoritative, and otherwise
// from the brokers. After the metadata migration, brokers can incorrectly report a full ISR.
func (s *Snapshot) Partitions() Fact[[]Partition] {
	if s.partitions != nil {
		return *s.partitions
	}
	if l, ok := s.Log.Get(); ok && l.Rules() {
		return Known(l.Partitions(), s.Log.Source(), s.Log.Begun())
	}
	return mapFact(s.Metadata, func(md Metadata) []Partition { return md.Partitions })
}

// KeepPartitions caches the result of Partitions for all readers of this snapshot.
func (s *Snapshot) KeepPartitions() {
	f := s.Partitions()
	s.partitions = &f
}

// Partitions returns all partitions, sorted by topic and number.
func (l Log) Partitions() []Partition {
	total := 0
	for _, topic := range l.Image.Topics {
		total += len(topic.Partitions)
	}
	out := make([]Partition, 0, total)
	var numbers []int32
	for _, name := range slices.Sorted(maps.Keys(l.Image.Topics)) {
		topic := l.Image.Topics[name]
		numbers = slices.AppendSeq(numbers[:0], maps.Keys(topic.Partitions))
		slices.Sort(numbers)
		for _, number := range numbers {
			p := topic.Partitions[number]
			out = append(out, Partition{Topic: name, TopicID: topic.ID, Partition: number, HasLeader: p.HasLeader, Leader: p.Leader,
				LeaderEpoch: p.LeaderEpoch, Replicas: p.Replicas, ISR: p.ISR, Move: p.Move})
		}
	}
	return out
}

// MinISRDuring returns a topic's min.insync.replicas during a rolling restart. fromFiles is the
// highest value that a broker then has from its properties file, or 0 if no file changes it.
func (s *Snapshot) MinISRDuring(topic string, fromFiles int) (need int, known bool) {
	effective, _ := s.MinISR.Get()
	need, known = effective[topic]
	if s.MinISRFromFile[topic] {
		need = max(need, fromFiles)
	}
	return need, known
}
