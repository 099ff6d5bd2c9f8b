package facts

// ReplicaKey names the replica of a partition on one broker.
type ReplicaKey struct {
	PartitionKey
	Broker int32
}

// RemoteLogs tells for some followers whether they know how far their partition has been copied to remote
// storage. A leader that does not know counts its local segments twice, and deletes records within
// retention.bytes (KAFKA-20732). It has followers on restarted brokers, and preferred leaders.
type RemoteLogs map[ReplicaKey]bool

// Tiered reports that a broker has tiered storage enabled.
func (s *Snapshot) Tiered(broker int32) bool {
	file, _ := s.Files[broker].Get()
	return file.Tiered
}

// LacksRemoteLog reports that a follower has not loaded its partition's remote log metadata, or that this is unknown.
func (s *Snapshot) LacksRemoteLog(p Partition, follower int32) bool {
	loaded, _ := s.RemoteLogs.Get()
	return s.Tiered(follower) && !loaded[ReplicaKey{p.Key(), follower}]
}
