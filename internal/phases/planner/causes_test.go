package planner

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestWording_FormerController(t *testing.T) {
	var snap facts.Snapshot
	snap.Log = facts.Known(facts.Log{Image: kraftlog.Image{Controllers: map[int32]kraftlog.Controller{3001: {}, 3999: {}}}}, "test", snap.Begun)
	m := config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 3001, Role: cluster.Controller}}}}
	if got := FormerControllers(m, snap); !strings.HasPrefix(got, "the former controller 3999 is still registered; start a controller with that node.id") {
		t.Errorf("got %q", got)
	}
}

func TestWording_LostDynamicConfig(t *testing.T) {
	dynamic := []configgen.Dynamic{{Key: "log.retention.ms", Value: "-1"}}
	if got := dynamicConfigConflict([]byte("log.retention.hours=168\n"), cluster.ZKMigrating, cluster.KRaft, dynamic, configgen.Quorum{}); !strings.HasPrefix(got, "would lose an effective config: log.retention.ms is -1") {
		t.Errorf("got %q", got)
	}
}
