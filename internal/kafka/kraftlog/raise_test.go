package kraftlog

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kbin"
)

func logWith(t *testing.T, records ...rec) (fakeDir, *Stored) {
	t.Helper()
	f := fakeDir{SegmentName(0): slices.Concat(firstThreeRecords(), batchOf(3, 1, records...))}
	return f, f.mustScan(t)
}

func producerIDs(next int64) rec {
	return rec{value: noTags(kbin.AppendInt64(kbin.AppendInt64(kbin.AppendInt32(frame(15, 0), 1), 5), next))}
}

func TestRaiseEpochs_ChangesNothingButTheEpochs(t *testing.T) {
	f, before := logWith(t,
		partition(1, 0, 1, 4, []int32{1, 2, 3}, []int32{1, 2}), partition(1, 1, -1, 9, []int32{2}, []int32{2}), partition(2, 0, 1, 0, []int32{1}, []int32{1}),
		changePartition(1, 0, tagged{1, kbin.AppendInt32(nil, 2)}, tagged{5, []byte{1}}, tagged{6, int32s(nil, 3)}, tagged{7, int32s(nil, 1)}),
		beginTransaction("aborted"), changePartition(1, 1, tagged{1, kbin.AppendInt32(nil, 2)}), empty(25),
		removeTopic(2), producerIDs(3000))
	batches, err := before.RaiseEpochs(LeaderChangeBatch(before.End, 7, time.Now(), 1), time.Now())
	if err != nil {
		t.Fatal(err)
	}
	f[SegmentName(before.End)] = batches
	table, err := f.mustScan(t).partitionTable()
	if err != nil {
		t.Fatal(err)
	}
	dirs := slices.Repeat([][16]byte{id(50)}, 3)
	want := map[[16]byte]map[int32]*partitionRecord{id(1): {
		0: {Partition{Replicas: []int32{1, 2, 3}, ISR: []int32{1, 2}, Move: &Move{[]int32{7}, []int32{}},
			Leader: 2, HasLeader: true, LeaderEpoch: 1_000_005, PartitionEpoch: 1001}, 1, dirs, []int32{3}, []int32{1}},
		1: {Partition{Replicas: []int32{2}, ISR: []int32{2}, Move: &Move{[]int32{7}, []int32{}},
			LeaderEpoch: 1_000_009, PartitionEpoch: 1000}, 0, dirs[:1], nil, nil},
	}}
	if diff := cmp.Diff(want, table.topics, cmp.AllowUnexported(partitionRecord{})); diff != "" || table.nextProducerID != 1_000_003_000 {
		t.Errorf("next producer ID %d; partitions (-want +got):\n%s", table.nextProducerID, diff)
	}
}

func TestRaiseEpochs_RefusesWhatItCannotRewrite(t *testing.T) {
	one := partition(1, 0, 1, 4, []int32{1}, []int32{1})
	for want, records := range map[string][]rec{
		"does not know":        {one, changePartition(1, 0, tagged{9, []byte{1}})},
		"metadata transaction": {one, beginTransaction("open")},
		"ZooKeeper":            {migrationState(2)},
		"no room":              {partition(1, 0, 1, 2_146_000_000, []int32{1}, []int32{1})},
	} {
		if _, log := logWith(t, records...); log.CanRaiseEpochs() == nil || !strings.Contains(log.CanRaiseEpochs().Error(), want) {
			t.Errorf("got %v, want an error with %q", log.CanRaiseEpochs(), want)
		}
	}
}

func TestElectable_CountsTheISRAndTheELR(t *testing.T) {
	records := []rec{partition(1, 0, 1, 4, []int32{1, 2, 3}, []int32{1}), changePartition(1, 0, tagged{6, int32s(nil, 2)})}
	clearAll := rec{value: noTags(kbin.AppendCompactString(frame(28, 0), ""))}
	for i, tc := range []struct {
		records []rec
		broker  int32
		want    bool
	}{{records, 1, true}, {records, 2, true}, {records, 3, false}, {append(slices.Clone(records), clearAll), 2, false}} {
		_, log := logWith(t, tc.records...)
		if electable, err := log.Electable(tc.broker); err != nil || electable("a", 0) != tc.want {
			t.Errorf("case %d: want %t (%v)", i, tc.want, err)
		}
	}
}

func TestLastBatch_SkipsATornOrPreallocatedEnd(t *testing.T) {
	whole := slices.Concat(batchOf(0, 3, topic("a", 1)), batchOf(1, 4, topic("b", 2), topic("c", 3)))
	for name, tail := range map[string][]byte{"whole": whole, "cut at the front": whole[5:],
		"torn": slices.Concat(whole, batchOf(3, 5, topic("d", 4))[:70]), "zeros": slices.Concat(whole, make([]byte, 500))} {
		if at, ok := LastBatch(tail); !ok || at != (Position{4, 3}) {
			t.Errorf("%s: %v, %t", name, at, ok)
		}
	}
}
