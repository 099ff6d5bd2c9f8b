package phases

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

func TestExpectedFiles_LeaveKRaftFilesToTheOperatorAfterTheMigration(t *testing.T) {
	for _, tt := range []struct {
		finished bool
		mode     cluster.Mode
		compared bool
	}{{false, cluster.KRaft, true}, {true, cluster.KRaft, false}, {true, cluster.ZK, true}, {true, cluster.KRaftMigrating, true}, {true, "", true}} {
		s := record.New()
		node := s.Nodes[1]
		node.File, node.Wrote = "recorded", true
		s.Nodes[1], s.Finished = node, tt.finished
		snap := facts.Snapshot{Files: map[int32]facts.Fact[facts.File]{1: facts.Known(facts.File{Exists: true, SHA256: "edited", Mode: tt.mode}, "test", time.Now())}}
		if _, compared := ExpectedFiles(s, snap, nil, nil)[1]; compared != tt.compared {
			t.Errorf("%+v: compared is %v", tt, compared)
		}
	}
}
