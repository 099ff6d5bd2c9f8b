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
		if racks[b.ID] = b.Rack; !alone[b.ID] {
			together = append(together, b.ID)
		}
	}
	batches := restartorder.NewLayout(partitions, racks, config.Roll{}.MaxBatch(len(brokers))).Forecast(together)
	return len(batches) + len(brokers) - len(together)
}
