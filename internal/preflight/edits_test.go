package preflight

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

func TestNewFindings_ReportsOnlyWhatAnEditAdds(t *testing.T) {
	m := config.Migration{Name: "payments", Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}}
	withFile := func(lines string) facts.Snapshot {
		file := facts.File{Exists: true, Content: []byte("broker.id=1\nzookeeper.connect=zk:2181\nlisteners=PLAINTEXT://:9092\n" + lines)}
		return facts.Snapshot{Files: map[int32]facts.Fact[facts.File]{1: facts.Known(file, "test", time.Unix(1000, 0))}}
	}
	const blocking, harmless = "control.plane.listener.name=CONTROL\n", "num.io.threads=5\n"
	for name, tt := range map[string]struct {
		recorded, edited string
		risky            bool
	}{
		"a harmless edit":                {"", harmless, false},
		"an edit that preflight blocks":  {"", blocking, true},
		"an edit beside an old finding":  {blocking, blocking + harmless, false},
		"an edit that removes a finding": {blocking, "", false},
	} {
		risks := NewFindings(m, withFile(tt.recorded), withFile(tt.edited))
		if slices.ContainsFunc(risks, func(r gates.EditRisk) bool { return r.Fix == "" }) || (len(risks) > 0) != tt.risky {
			t.Errorf("%s: %+v", name, risks)
		}
	}
}
