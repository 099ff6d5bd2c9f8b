package execute

import (
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
)

// statesBehind are the partition states whose znode has a lower version than the
// partition epoch in the metadata log, and the version they need. A ZooKeeper
// controller takes the version for the partition epoch, and dual write makes one
// write of several changes: brokers, who know the higher epoch, then refuse each
// election ("already at a newer partition epoch"), and the controller each change
// of the ISR, until the leader restarts (seen on 3.9.2).
func statesBehind(states map[string]map[int32]zkread.PartitionState, log *kraftlog.Image) map[string]int32 {
	out := map[string]int32{}
	if log == nil {
		return out
	}
	for topic, partitions := range states {
		for id, state := range partitions {
			if epoch := log.Topics[topic].Partitions[id].PartitionEpoch; state.ZnodeVersion < epoch {
				out[zkread.StatePath(topic, id)] = epoch
			}
		}
	}
	return out
}
