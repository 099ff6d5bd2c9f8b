package kafkaread

import (
	"testing"

	"migrator/internal/kafka/facts"
)

func TestMetadata_OfALargeClusterSparesTheController(t *testing.T) {
	for partitions, want := range map[int]string{10: "controller:9092", manyPartitions: "other:9092"} {
		addrs := []string{"controller:9092", "other:9092"}
		b, err := OpenBrokers(addrs)
		if err != nil {
			t.Fatal(err)
		}
		b.spareController(facts.Metadata{From: addrs[0], Controller: 1, Brokers: []facts.MetadataBroker{{ID: 1}, {ID: 2}}, Partitions: make([]facts.Partition, partitions)}, addrs)
		if got := b.candidates()[0]; got != want {
			t.Errorf("%d partitions: %s is asked next", partitions, got)
		}
	}
}
