package gates

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// behind is a view in which orders-1 changed at offset 500, and ZooKeeper has an old ISR for a partition.
func behind(after time.Duration, reached int64, stale int32) View {
	v := loaded(moment.Add(after))
	change(&v.Snapshot.Log, func(l *facts.Log) {
		l.Image.Offset, l.Image.Recent = 600, kraftlog.Changes{Tracked: true}.With(500, kraftlog.PartitionSubject("orders", 1))
	})
	change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) {
		p := z.Topics["orders"].Partitions[stale]
		p.ISR = []int32{1}
		z.Offset, z.Topics["orders"].Partitions[stale] = &reached, p
	})
	return v
}

func TestParity_ExcusesOnlyWhatZooKeeperHasNotReached(t *testing.T) {
	for name, tt := range map[string]struct {
		first, second View
		want          Result
		says          string
	}{
		"in flight in two scans":      {behind(0, 499, 1), behind(2*time.Second, 499, 1), Pass, "1 recent change is left for the next scan"},
		"in flight for too long":      {behind(0, 499, 1), behind(10*time.Second, 499, 1), Unknown, "has been behind the metadata log for 10s: orders-1"},
		"reached, and still missing":  {behind(0, 500, 1), behind(2*time.Second, 500, 1), Fail, "orders-1: ISR [1]"},
		"another partition is edited": {behind(0, 499, 2), behind(2*time.Second, 499, 2), Fail, "orders-2: ISR [1]"},
	} {
		t.Run(name, func(t *testing.T) {
			if v := judged(t, Parity, tt.first, tt.second); v.Result != tt.want || !strings.Contains(v.Evidence, tt.says) {
				t.Errorf("%s: %s", v.Result, v.Evidence)
			}
		})
	}
}

func TestAudit_DoesNotAgreeUntilEarlierChangesHaveArrived(t *testing.T) {
	audit, final := Audit{}.Look(behind(0, 499, 1).Snapshot, moment, "")
	if final || audit.Agree || !strings.Contains(audit.Reason, "has not caught up") {
		t.Fatalf("while behind: %+v", audit)
	}
	if audit, final = audit.Look(loaded(moment.Add(time.Second)).Snapshot, moment, ""); !final || !audit.Agree {
		t.Errorf("after catching up: %+v", audit)
	}
}
