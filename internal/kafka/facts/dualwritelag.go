package facts

import "migrator/internal/kafka/cluster"

// DualWriteLag returns how many metadata records ZooKeeper is behind. The lag is defined only
// during dual write, because Kafka stops updating /migration afterward.
func (s *Snapshot) DualWriteLag(controllers []cluster.Node) (records int64, known bool) {
	log, okLog := s.Log.Get()
	znode, okZnode := s.Migration.Get()
	leader, ok := s.Leader(controllers).Get()
	if !okLog || !okZnode || !ok || log.Image.State != cluster.StateMigration {
		return 0, false
	}
	return znode.Behind(leader.HighWatermark)
}
