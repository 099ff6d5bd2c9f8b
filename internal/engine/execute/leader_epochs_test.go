package execute

import (
	"testing"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
)

func TestLeaderEpochs_AreRaisedOnceWhereTheISRCouldNotGrow(t *testing.T) {
	const (
		original = `{"version":1,"leader":1,"leader_epoch":12,"controller_epoch":4,"isr":[1]}`
		raised   = `{"controller_epoch":4,"isr":[1],"leader":1,"leader_epoch":13,"version":1}`
	)
	cases := []struct {
		name         string
		replicas     []int32
		znodeVersion int32
		want         string
	}{
		{"under-replicated, and the version is ahead", []int32{1, 2}, 37, raised},
		{"under-replicated, and the version matches", []int32{1, 2}, 26, original},
		{"fully replicated", []int32{1}, 37, original},
	}
	s := server(t)
	states, partitions := map[int32]zkread.PartitionState{}, map[int32]kraftlog.Partition{}
	for i, c := range cases {
		s.Put(zkread.StatePath("orders", int32(i)), []byte(original))
		states[int32(i)] = zkread.PartitionState{ISR: []int32{1}, ZnodeVersion: c.znodeVersion}
		partitions[int32(i)] = kraftlog.Partition{Replicas: c.replicas, LeaderEpoch: 12, PartitionEpoch: 26}
	}
	z := open(t, s.Addr(), "store")
	stuck := stuckISRs(map[string]map[int32]zkread.PartitionState{"orders": states},
		&kraftlog.Image{Topics: map[string]kraftlog.Topic{"orders": {Partitions: partitions}}})
	for range 2 { // as after a crash
		if err := z.RaiseLeaderEpochs(t.Context(), stuck); err != nil {
			t.Fatal(err)
		}
	}
	for i, c := range cases {
		if data, _, err := z.conn.Get(zkread.StatePath("orders", int32(i))); err != nil || string(data) != c.want {
			t.Errorf("%s: %s, %v; want %s", c.name, data, err, c.want)
		}
	}
}
