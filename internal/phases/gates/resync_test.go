package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestResync_DoesNotDiscardAManualLogin(t *testing.T) {
	quota := kraftlog.Subject{Entity: kraftlog.Entity{Kind: kraftlog.Quota, Name: "batch"}}
	login := kraftlog.Subject{Entity: kraftlog.Entity{Kind: kraftlog.Scram, Name: "billing"}}
	var m Memory
	m.parity.streaks = streaks{
		{confirmed: true, difference: difference{id: differenceID{subject: quota}, setting: true, staleQuota: "/config/clients/batch"}},
		{confirmed: true, difference: difference{id: differenceID{subject: login}, setting: true}},
	}
	for name, tt := range map[string]struct {
		changes []kraftlog.Change
		repairs bool
	}{
		"deleted with the quota": {[]kraftlog.Change{{Offset: 500, Subject: quota}, {Offset: 501, Subject: login}}, true},
		"deleted long before":    {[]kraftlog.Change{{Offset: 100, Subject: login}, {Offset: 500, Subject: quota}}, false},
		"never in the log":       {[]kraftlog.Change{{Offset: 500, Subject: quota}}, false},
		"changes unknown":        {nil, false},
	} {
		var log facts.Log
		log.Image.Recent.List = tt.changes
		if got := m.Resync(facts.Snapshot{Log: facts.Known(log, "test", time.Now())}, nil); got.Repairs != tt.repairs {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestResync_RepairsAPartitionStateThatIsOnlyBehind(t *testing.T) {
	log := kraftlog.Image{Topics: map[string]kraftlog.Topic{"orders": {ID: "A",
		Partitions: map[int32]kraftlog.Partition{0: {Replicas: []int32{1, 2}, ISR: []int32{1}, LeaderEpoch: 9}}}}}
	for name, tt := range map[string]struct {
		replicas []int32
		epoch    int32
		direct   bool
	}{
		"a missed election":   {[]int32{1, 2}, 8, false},
		"a missed ISR change": {[]int32{1, 2}, 9, false},
		"edited replicas":     {[]int32{2, 1}, 9, true},
		"another controller":  {[]int32{1, 2}, 10, true},
	} {
		zk := facts.ZKTopics{Topics: map[string]facts.ZKTopic{"orders": {ID: "A", HasID: true,
			Partitions: map[int32]facts.ZKPartition{0: {HasState: true, Replicas: tt.replicas, ISR: []int32{1, 2}, LeaderEpoch: tt.epoch}}}}}
		var m Memory
		m.parity.streaks = streaks{}.next(Compare(zk, log, nil, "", Comparison{}), time.Now(), nil)
		m.parity.streaks[0].confirmed = true
		got := m.Resync(facts.Snapshot{Log: facts.Known(facts.Log{Image: log}, "test", time.Now())}, nil)
		if (len(got.Direct) > 0) != tt.direct || got.Repairs == tt.direct {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
