package status

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/traffic"
)

func TestTimeLeftIncludesAShrinkingBacklog(t *testing.T) {
	in := threeBrokerInput(cluster.Hybrid)
	startRun(&in, rollPlan(cluster.Hybrid, 1, 2, 3), "roll-2", "roll-1")
	usual := *Build(in).ETASeconds
	for rate, more := range map[float64]float64{10: 600, -10: 0} {
		in.Snapshot.CatchUp = known(facts.CatchUp{Replicas: 1, BytesLeft: 6000, BytesPerSecond: &rate})
		if got := *Build(in).ETASeconds - usual; got != more {
			t.Errorf("at %.0f bytes/s: %.0f s more", rate, got)
		}
	}
}

func TestReadiness_SaysWhichApplicationsItLeavesOut(t *testing.T) {
	offer := &Plan{}
	s := Status{Plan: offer, Applications: &Applications{Summary: traffic.Summary{Topics: 10, Denied: 1}}}
	row := s.readinessFor(offer)
	last := row.Items[len(row.Items)-1]
	if !strings.Contains(last.Text, "10 of 10 topics") || !strings.Contains(last.Text, "1 group is not watched") || last.Tone != "warning" {
		t.Errorf("%+v", row)
	}
}
