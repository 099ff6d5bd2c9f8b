package facts

import (
	"maps"
	"slices"

	"migrator/internal/kafka/cluster"
)

// Rules says that the metadata log rules the topics: from the copy on.
func (l Log) Rules() bool {
	return l.Image.HasState && (l.Image.State == cluster.StateMigration || l.Image.State == cluster.StatePostMigration)
}

// Partitions are those of the metadata log once it rules, else what brokers say:
// after the copy their answers can show a full ISR that is not so.
func (s *Snapshot) Partitions() Fact[[]Partition] {
	if s.partitions != nil {
		return *s.partitions
	}
	if l, ok := s.Log.Get(); ok && l.Rules() {
		return Known(l.partitions(), s.Log.Source(), s.Log.Begun())
	}
	if md, ok := s.Metadata.Get(); ok {
		return Known(md.Partitions, s.Metadata.Source(), s.Metadata.Begun())
	}
	return Unknown[[]Partition](s.Metadata.Cause(), s.Metadata.Source(), s.Metadata.Begun())
}

// KeepPartitions works them out once, for all who look at this snapshot.
func (s *Snapshot) KeepPartitions() {
	f := s.Partitions()
	s.partitions = &f
}

// partitions lists them by topic and number.
func (l Log) partitions() []Partition {
	total := 0
	for _, topic := range l.Image.Topics {
		total += len(topic.Partitions)
	}
	out := make([]Partition, 0, total)
	for _, name := range slices.Sorted(maps.Keys(l.Image.Topics)) {
		topic := l.Image.Topics[name]
		for _, number := range slices.Sorted(maps.Keys(topic.Partitions)) {
			p := topic.Partitions[number]
			out = append(out, Partition{Topic: name, TopicID: topic.ID, Partition: number, HasLeader: p.HasLeader, Leader: p.Leader,
				LeaderEpoch: p.LeaderEpoch, Replicas: p.Replicas, ISR: p.ISR, Adding: p.Adding, Removing: p.Removing})
		}
	}
	return out
}
