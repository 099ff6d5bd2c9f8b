package survey

import (
	"migrator/internal/config"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/restartorder"
	"migrator/internal/preflight/draft"
	"migrator/internal/zkread"
)

// adaptiveBatches forecasts a rolling restart from the replica assignment, as if all replicas were in sync.
func adaptiveBatches(brokers []draft.Broker, topics map[string]zkread.Topic) int {
	var partitions []facts.Partition
	alone := map[int32]bool{}
	for _, t := range topics {
		for _, replicas := range t.Partitions {
			if len(replicas) > 0 {
				partitions = append(partitions, facts.Partition{HasLeader: true, Leader: replicas[0], Replicas: replicas, ISR: replicas})
				alone[replicas[0]] = alone[replicas[0]] || len(replicas) == 1
			}
		}
	}
	var together []int32
	racks := map[int32]string{}
	for _, b := range brokers {
		if !alone[b.ID] {
			together, racks[b.ID] = append(together, b.ID), b.Rack
		}
	}
	batches := restartorder.NewLayout(partitions, racks).Forecast(together, config.Roll{}.MaxBatch(len(brokers)))
	return len(batches) + len(brokers) - len(together)
}
