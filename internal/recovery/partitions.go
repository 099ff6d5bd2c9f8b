package recovery

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// CheckSafeToStop returns an error if a broker cannot be stopped safely now. Brokers may have been
// lost with the controllers, so it does not require a full ISR. It requires min.insync.replicas
// other replicas, capped at the replication factor minus one. alive contains the brokers that
// respond, because Kafka may not have fenced the others yet.
func CheckSafeToStop(broker int32, partitions []facts.Partition, minISR map[string]int, alive map[int32]bool) error {
	for _, p := range partitions {
		if !slices.Contains(p.ISR, broker) || len(p.Replicas) == 1 {
			continue
		}
		topicMinISR, known := minISR[p.Topic]
		if !known {
			return fmt.Errorf("min.insync.replicas of %s is not known", sanitize.Line(p.Topic))
		}
		others := p.ISRWithout(func(id int32) bool { return id == broker || !alive[id] })
		needed := max(1, min(topicMinISR, len(p.Replicas)-1))
		if len(others) < needed {
			return fmt.Errorf("without broker %d, %s-%d has %d in-sync replicas and needs %d: restore brokers %s, or reassign the partition", broker, sanitize.Line(p.Topic), p.Partition, len(others), needed,
				humanize.Numbers(slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return id == broker || slices.Contains(others, id) })))
		}
	}
	return nil
}

// CheckInSync returns an error if the broker is out of the ISR of one of its partitions that has a
// leader.
func CheckInSync(broker int32, partitions []facts.Partition) error {
	for _, p := range partitions {
		if p.HasLeader && slices.Contains(p.Replicas, broker) && !slices.Contains(p.ISR, broker) {
			return fmt.Errorf("broker %d has not rejoined the ISR of %s-%d", broker, sanitize.Line(p.Topic), p.Partition)
		}
	}
	return nil
}
