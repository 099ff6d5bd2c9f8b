package phases

import (
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/planner"
)

// The files that Kafka validates before the first plan must be the files that later plans write.
func TestFutureFiles_MatchThePlans(t *testing.T) {
	s := atRest()
	future := planner.FutureFiles(migration(), s, nil)
	for _, phase := range []cluster.Phase{cluster.Initial, cluster.Load} {
		next, _ := catalog.To(phase)
		built, err := planner.Build(planner.Inputs{Migration: migration(), Snapshot: s, ClusterID: testCluster, Attempt: 1, Plan: next, Located: cluster.Initial})
		if err != nil {
			t.Fatal(err)
		}
		ids := controllers()
		if phase == cluster.Load {
			ids = brokers()
		}
		for _, id := range ids {
			if len(future[id]) != 2 || future[id][1].Mode != cluster.KRaft {
				t.Fatalf("node %d: %d planned files", id, len(future[id]))
			}
			if _, ok := built.Contents[sum(future[id][0].File)]; !ok {
				t.Errorf("plan %s writes a different file for node %d, want %s", phase, id, future[id][0].File)
			}
		}
	}
	edit := func(id int32, change func(*facts.File)) {
		f, _ := s.Files[id].Get()
		change(&f)
		s.Files[id] = known(f)
	}
	edit(1, func(f *facts.File) { f.Content, f.Mode = future[1][0].File, cluster.ZKMigrating })
	edit(2, func(f *facts.File) { f.Content, f.Mode = future[2][1].File, cluster.KRaft })
	left := planner.FutureFiles(migration(), s, nil)
	if len(left[1]) != 1 || len(left[2]) != 0 || string(left[1][0].File) != string(future[1][1].File) {
		t.Errorf("during the rolling restarts, %d and %d planned files remain, want 1 and 0", len(left[1]), len(left[2]))
	}
}
