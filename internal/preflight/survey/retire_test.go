package survey

import (
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/findings"
)

func TestRetireCommands_AreCheckedAndCachedApartFromTheNodes(t *testing.T) {
	var s findings.Survey
	s.Migration.Nodes = []config.Node{{Node: cluster.Node{ID: 1}, Software: []config.Software{{Version: "3.9.2"}}}}
	s.Migration.ZooKeeper.Retire.Servers = []config.Node{{Node: cluster.Node{ID: 1, Host: "zk1", Port: 2181},
		Access: config.Access{Kind: config.Local}, Commands: config.Commands{Stop: []string{"no-such-program"}}}}
	var cache Cache
	retireCommands(t.Context(), &s, &cache, time.Now())
	if got, _ := s.RetireCommands["zk1:2181"].Get(); len(got) != 1 || got[0].Why != findings.Absent {
		t.Errorf("got %+v, want a missing program", s.RetireCommands)
	}
	if cache.nodes[1] != nil {
		t.Error("the server has taken the cache entry of broker 1")
	}
}
