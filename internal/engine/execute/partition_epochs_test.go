package execute

import (
	"context"
	"testing"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
)

// Dual write had made one write of two changes. After the way back brokers knew
// partition epoch 34, the new controller wrote 33, and they refused its leader:
// the partition's ISR stood still until they were restarted.
func TestPartitionStatesReachTheEpochThatBrokersKnow(t *testing.T) {
	s := server(t)
	states := map[string]map[int32]zkread.PartitionState{"orders": {}}
	log := kraftlog.Image{Topics: map[string]kraftlog.Topic{"orders": {Partitions: map[int32]kraftlog.Partition{}}}}
	want := map[int32]int32{0: 3, 1: 0, 2: 1200, 3: 5}
	for id, epoch := range want {
		s.Put(zkread.StatePath("orders", id), []byte("as it is"))
		states["orders"][id] = zkread.PartitionState{}
		log.Topics["orders"].Partitions[id] = kraftlog.Partition{PartitionEpoch: epoch}
	}
	z := open(t, s.Addr(), "store")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	behind := statesBehind(states, &log)
	if len(behind) != 3 {
		t.Errorf("behind are %v, want all but partition 1", behind)
	}
	for range 2 { // a service that was killed meanwhile does it again
		if err := z.RaiseVersions(ctx, behind); err != nil {
			t.Fatal(err)
		}
	}
	for id, epoch := range want {
		data, stat, err := z.conn.Get(zkread.StatePath("orders", id))
		if err != nil || stat.Version != epoch || string(data) != "as it is" {
			t.Errorf("partition %d: version %d, want %d; %q, %v", id, stat.Version, epoch, data, err)
		}
	}
	if got := statesBehind(states, nil); len(got) > 0 {
		t.Errorf("without the log's word %v are to be written", got)
	}
}
