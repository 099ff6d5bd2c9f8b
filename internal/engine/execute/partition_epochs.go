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

// stuckISRs are the states of under-replicated partitions whose ISR could not grow after the
// revert, and the leader epoch that each needs.
//
// Every KRaft failover rewrites the state znodes, so their versions get ahead of the partition
// epochs that the leaders know. A ZooKeeper-mode controller then rejects their ISR changes, and a
// leader accepts the new partition epoch only together with a higher leader epoch. Other
// partitions get one when the first of their replicas is restarted.
func stuckISRs(states map[string]map[int32]zkread.PartitionState, log *kraftlog.Image) map[string]int32 {
	out := map[string]int32{}
	if log == nil {
		return out
	}
	for topic, partitions := range states {
		for id, state := range partitions {
			p := log.Topics[topic].Partitions[id]
			if len(state.ISR) < len(p.Replicas) && state.ZnodeVersion > p.PartitionEpoch {
				out[zkread.StatePath(topic, id)] = p.LeaderEpoch + 1
			}
		}
	}
	return out
}
