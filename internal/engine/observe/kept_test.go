package observe

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

// Larger clusters are scanned less often to limit the load on ZooKeeper.
func TestTopicScan_IdleIntervalGrowsWithPartitionCount(t *testing.T) {
	for partitions, want := range map[int]time.Duration{0: 10 * time.Second, 3_000: 10 * time.Second, 7_500: 15 * time.Second, 200_000: 30 * time.Second} {
		topic := facts.ZKTopic{Partitions: map[int32]facts.ZKPartition{}}
		for n := range partitions {
			topic.Partitions[int32(n)] = facts.ZKPartition{}
		}
		if got := restful(facts.ZKTopics{Topics: map[string]facts.ZKTopic{"orders": topic}}); got != want {
			t.Errorf("%d partitions: every %s, want %s", partitions, got, want)
		}
	}
}
