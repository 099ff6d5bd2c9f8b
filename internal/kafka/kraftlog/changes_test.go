package kraftlog

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestChanges_NameTheSubjectOfEachRecordAfterAnOffset(t *testing.T) {
	replicas := []int32{1, 2}
	records := []rec{
		topic("orders", 1), partition(1, 0, 1, 0, replicas, replicas), topic("old", 2),
		changePartition(1, 0), removeTopic(2), config(2, "orders", "retention.ms", text("1")),
		config(4, "", "log.retention.ms", text("1")), scram("app", 1, "salt"), changePartition(1, 0),
	}
	f := NewFold().TrackChanges()
	if _, err := f.ApplyBatches(batchOf(0, 1, records...), int64(len(records))); err != nil {
		t.Fatal(err)
	}
	want := map[Subject]int64{PartitionSubject("orders", 0): 3, TopicSubject("old"): 4, {Entity: Entity{TopicConfig, "orders"}}: 5,
		{Entity: Entity{BrokerConfig, Default}}: 6, {Entity: Entity{Scram, "app"}}: 7}
	if diff := cmp.Diff(want, f.Image().Recent.Since(2)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestChanges_AreUnknownBeforeASnapshotOrTheOldestOneKept(t *testing.T) {
	f := NewFold().TrackChanges()
	if err := f.ApplySnapshot(100, 1, snapshotOf(topic("orders", 1))); err != nil {
		t.Fatal(err)
	}
	c := f.Image().Recent
	if before, after := c.Since(98), c.Since(99); before != nil || after == nil || len(after) > 0 {
		t.Errorf("within the snapshot %v, after it %v", before, after)
	}
	for i := range int64(maxChanges + 1) {
		c = c.With(100+i, PartitionSubject("orders", int32(i)))
	}
	if c.Since(c.After-1) != nil || len(c.Since(c.After)) != maxChanges/2+1 {
		t.Errorf("%d changes are kept after offset %d", len(c.List), c.After)
	}
	if untracked := NewFold().Image().Recent.Since(0); untracked != nil {
		t.Errorf("an untracked fold knows %v", untracked)
	}
}
