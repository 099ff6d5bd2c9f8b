package phases

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/planner"
)

func TestLoadPlan_WarnsAboutMetricsWithTheSameDigest(t *testing.T) {
	digest, at := built(t, cluster.Load, provisioned()).Plan.Digest, time.Unix(1, 0)
	jmx := []facts.MetricsEndpoint{{Kind: facts.RemoteJMX, Port: 9999}}
	for want, fact := range map[string]facts.Fact[[]facts.NodeMetrics]{
		"have not been checked yet":          facts.Unknown[[]facts.NodeMetrics]("running", "test", at),
		"only the controllers report":        facts.Known([]facts.NodeMetrics{{Node: 1}}, "test", at),
		"(controller 3002, controller 3003)": facts.Known([]facts.NodeMetrics{{Node: 1, Endpoints: jmx}, {Node: 3001, Endpoints: jmx}}, "test", at),
	} {
		p := built(t, cluster.Load, provisioned(), func(in *planner.Inputs) { in.Snapshot.Monitoring = fact }).Plan
		if got := strings.Join(p.Steps[0].Warnings, "\n"); !strings.Contains(got, want) || p.Digest != digest {
			t.Errorf("want %q and digest %s, got %s:\n%s", want, digest, p.Digest, got)
		}
	}
}
