package survey

import (
	"strings"
	"testing"

	"migrator/internal/preflight/draft"
	"migrator/internal/zkread"
)

func TestInit_ProposesAdaptiveBatchesWhereTheyHelp(t *testing.T) {
	for _, c := range []struct {
		brokers, replicas int32
		want              string
	}{{60, 3, "adaptive"}, {6, 3, "node"}, {60, 1, "node"}} {
		var found draft.Cluster
		assignment := map[int32][]int32{}
		for id := range c.brokers {
			found.Brokers = append(found.Brokers, draft.Broker{ID: id})
			for i := range c.replicas {
				assignment[id] = append(assignment[id], (id+i)%c.brokers)
			}
		}
		found.AdaptiveBatches = adaptiveBatches(found.Brokers, map[string]zkread.Topic{"orders": {Partitions: assignment}})
		if !strings.Contains(draft.YAML(found), "roll: {batch: "+c.want) {
			t.Errorf("%+v: another choice, for %d batches", c, found.AdaptiveBatches)
		}
	}
}
