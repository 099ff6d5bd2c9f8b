package facts

import (
	"slices"

	"migrator/internal/kafka/cluster"
)

// RegisteredWithQuorum reports that the metadata log has a registration of the broker. Kafka keeps it
// after the broker has exited or returned to ZooKeeper mode, and counts it as ready for the takeover.
func (s *Snapshot) RegisteredWithQuorum(id int32) bool {
	log, _ := s.Log.Get()
	_, registered := log.Image.Brokers[id]
	return registered
}

// AwaitsRegistration reports that Kafka cannot begin the metadata migration yet, even if the given
// brokers stop. It waits for each broker that has a replica or is in /brokers/ids.
func (s *Snapshot) AwaitsRegistration(stopping []int32) bool {
	log, known := s.Log.Get()
	missing := func(id int32) bool { return !s.RegisteredWithQuorum(id) }
	partitions, _ := s.Partitions().Get()
	live, _ := s.Registered.Get()
	assigned := slices.ContainsFunc(partitions, func(p Partition) bool { return slices.ContainsFunc(p.Replicas, missing) })
	running := slices.ContainsFunc(live, func(r Registration) bool { return missing(r.ID) && !slices.Contains(stopping, r.ID) })
	waits := len(log.Image.Brokers) == 0 || assigned || running
	return known && waits
}

// MissedTakeover reports a broker that serves in plain ZooKeeper mode under a KRaft controller. It
// rejects that controller's requests, and keeps leading partitions that have another leader.
func (s *Snapshot) MissedTakeover(id int32) bool {
	holder, _ := s.Holder.Get()
	mode, _ := s.Mode(cluster.Node{ID: id, Role: cluster.Broker}).Get()
	return mode == cluster.ZK && holder.KRaft()
}
