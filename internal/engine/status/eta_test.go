package status

import (
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestTimeLeftIncludesAShrinkingBacklog(t *testing.T) {
	in := threeBrokerInput(cluster.Hybrid)
	startRun(&in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
	usual := *eta(in)
	for rate, more := range map[float64]float64{10: 600, -10: 0} {
		in.Snapshot.CatchUp = known(facts.CatchUp{Replicas: 1, BytesLeft: 6000, BytesPerSecond: &rate})
		if got := *eta(in) - usual; got != more {
			t.Errorf("at %.0f bytes/s: %.0f s more", rate, got)
		}
	}
}
