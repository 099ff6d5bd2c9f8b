package execute

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote"
)

func TestRestoreTopicIDs_ReadsTheDisksAgain(t *testing.T) {
	const approved, znode = "J8KqWcQdTfqY0o1Xk3NPsA", "/brokers/topics/orders"
	for name, tt := range map[string]struct {
		onDisk           string
		unknown, written bool
	}{
		"unchanged":           {onDisk: approved, written: true},
		"created again":       {onDisk: "Xk3NPo1vQdWc9Ssl2bJ0VA"},
		"unknown directories": {onDisk: approved, unknown: true},
	} {
		t.Run(name, func(t *testing.T) {
			s, dir := server(t), t.TempDir()
			s.Put(znode, []byte(`{"version":2,"partitions":{"0":[1]}}`))
			if err := errors.Join(os.Mkdir(dir+"/orders-0", 0o700), os.WriteFile(dir+"/orders-0/partition.metadata", []byte("version: 0\ntopic_id: "+tt.onDisk), 0o600)); err != nil {
				t.Fatal(err)
			}
			e := &Executor{m: config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 1, Role: cluster.Broker}}}}, nodes: map[int32]remote.Node{1: remote.NewLocal()},
				deps: Deps{ZNodes: func() (*ZNodes, error) { return open(t, s.Addr(), "store"), nil }}}
			repair := Task{TopicIDs: []facts.TopicIDs{{Topic: "orders", OnDisk: []string{approved}}}}
			repair.Snapshot.Metadata = facts.Known(facts.Metadata{Partitions: []facts.Partition{{Topic: "orders", Replicas: []int32{1}}}}, "test", time.Now())
			if !tt.unknown {
				repair.Snapshot.Meta = map[int32]facts.Fact[[]facts.MetaProperties]{1: facts.Known([]facts.MetaProperties{{Dir: dir}}, "test", time.Now())}
			}
			err := e.RestoreTopicIDs(t.Context(), repair)
			if data, _ := s.Data(znode); strings.Contains(string(data), "topic_id") != tt.written || (err == nil) != tt.written {
				t.Errorf("znode %s, error %v", data, err)
			}
		})
	}
}
