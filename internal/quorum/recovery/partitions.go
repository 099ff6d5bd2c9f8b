package recovery

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// CheckSafeToStop says why a broker may not stop now, or nothing. Brokers may have been lost with the
// controllers, so it does not ask for every replica: only for those that writes need, as far
// as the partition has any to spare. alive are the brokers that answer; Kafka may not have noticed the others yet.
func CheckSafeToStop(broker int32, partitions []facts.Partition, minISR map[string]int, alive map[int32]bool) error {
	for _, p := range partitions {
		if !slices.Contains(p.ISR, broker) || len(p.Replicas) == 1 {
			continue
		}
		least, known := minISR[p.Topic]
		if !known {
			return fmt.Errorf("min.insync.replicas of %s is not known", sanitize.Line(p.Topic))
		}
		others := p.ISRWithout(func(id int32) bool { return id == broker || !alive[id] })
		needed := max(1, min(least, len(p.Replicas)-1))
		if len(others) < needed {
			return fmt.Errorf("without broker %d, %s-%d has %d in-sync replicas and needs %d: restore brokers %s, or reassign the partition", broker, sanitize.Line(p.Topic), p.Partition, len(others), needed,
				humanize.Numbers(slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return id == broker || slices.Contains(others, id) })))
		}
	}
	return nil
}

// CheckInSync says which replica of a broker has not caught up with its leader, or nothing.
func CheckInSync(broker int32, partitions []facts.Partition) error {
	for _, p := range partitions {
		if p.HasLeader && slices.Contains(p.Replicas, broker) && !slices.Contains(p.ISR, broker) {
			return fmt.Errorf("broker %d has not rejoined the ISR of %s-%d", broker, sanitize.Line(p.Topic), p.Partition)
		}
	}
	return nil
}
