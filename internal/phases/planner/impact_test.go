package planner

import (
	"fmt"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

// BenchmarkImpact_ThousandBatches measures the impact analysis for 1,000 brokers and 200,000
// partitions, which runs each time a plan is rebuilt.
func BenchmarkImpact_ThousandBatches(b *testing.B) {
	const brokers, partitions = 1000, 200_000
	md, minISR := facts.Metadata{}, map[string]int{}
	for i := range partitions {
		topic, first := fmt.Sprintf("t%d", i/100), int32(i%brokers)
		minISR[topic] = 2
		md.Partitions = append(md.Partitions, facts.Partition{Topic: topic, Partition: int32(i % 100), Replicas: []int32{first, (first + 1) % brokers, (first + 2) % brokers}})
	}
	in := Inputs{Snapshot: facts.Snapshot{Metadata: facts.Known(md, "test", time.Now()), MinISR: facts.Known(minISR, "test", time.Now())}}
	for b.Loop() {
		plan := &Builder{In: in}
		for id := range int32(brokers) {
			if found, err := plan.impact([]int32{id}); err != nil || len(found) > 0 {
				b.Fatalf("%v, %v", found, err)
			}
		}
	}
}
