package facts

import (
	"maps"
	"slices"

	"migrator/internal/kafka/cluster"
)

// PartitionKey names a partition.
type PartitionKey struct {
	Topic     string
	Partition int32
}

// Key returns the partition's name.
func (p Partition) Key() PartitionKey { return PartitionKey{p.Topic, p.Partition} }

// Writes tells which partitions may have producers with acks=1. An idempotent producer always uses acks=all.
type Writes struct {
	// Idempotent is true for a partition whose recent records all came from idempotent producers, and
	// false for one with others. A partition that could not be checked is missing.
	Idempotent map[PartitionKey]bool
	// LimitRefused is the controller's reason for rejecting a connection limit, or empty.
	LimitRefused string
}

// MayHaveAcksOne reports that a partition had recent writes that were not idempotent, or that this is unknown.
func (s Snapshot) MayHaveAcksOne(p Partition) bool {
	writes, _ := s.Writes.Get()
	return !cluster.WrittenByCoordinator(p.Topic) && !writes.Idempotent[p.Key()]
}

// LosesOnMove reports that a partition can lose records with acks=1 if this broker becomes its leader.
// A KRaft-mode successor stops fetching at once, but a ZooKeeper-mode leader is told only after dual write.
func (s Snapshot) LosesOnMove(p Partition, successor int32) bool {
	log, _ := s.Log.Get()
	next, registered := log.Image.Brokers[successor]
	leaderIsToldLate := p.HasLeader && log.Image.Brokers[p.Leader].MigratingZK
	successorIsToldAtOnce := registered && !next.MigratingZK
	return leaderIsToldLate && successorIsToldAtOnce && s.MayHaveAcksOne(p)
}

// LosesAtStop returns the partitions that can lose records with acks=1 when their leader stops, by possible successor.
func (s Snapshot) LosesAtStop(leader int32) map[int32][]*Partition {
	exposed := map[int32][]*Partition{}
	partitions, _ := s.Partitions().Get()
	for i, p := range partitions {
		for _, successor := range p.ISR {
			if p.Leader == leader && s.LosesOnMove(p, successor) {
				exposed[successor] = append(exposed[successor], &partitions[i])
			}
		}
	}
	return exposed
}

// ConnectionLimit returns cluster.ConnectionLimit for the listeners that a broker has registered.
func (l Log) ConnectionLimit(broker int32) []map[string]*string {
	var listeners []string
	for _, e := range l.Image.Brokers[broker].Endpoints {
		listeners = append(listeners, e.Name)
	}
	return cluster.ConnectionLimit(listeners...)
}

// Limited returns the brokers that have migrator's connection limit in this metadata log.
func (l Log) Limited() []int32 {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(l.Image.BrokerConfigs)), func(id int32) bool {
		return l.Image.BrokerConfigs[id][cluster.LimitMarkKey] != cluster.LimitMark
	})
}
