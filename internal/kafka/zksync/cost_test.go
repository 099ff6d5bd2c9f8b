package zksync

import (
	"testing"

	"migrator/internal/kafka/facts"
)

func TestMostTopics_CountsATopicOnceForEachBroker(t *testing.T) {
	partitions := []facts.Partition{{Topic: "a", Replicas: []int32{1, 2}}, {Topic: "a", Replicas: []int32{1, 3}}, {Topic: "a", Replicas: []int32{1, 4}}, {Topic: "b", Replicas: []int32{2, 3}}}
	if got := MostTopics(partitions); got != 2 {
		t.Errorf("got %d, want 2", got)
	}
}
