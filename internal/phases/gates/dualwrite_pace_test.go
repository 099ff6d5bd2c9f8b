package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

// polled is a view of /migration at offset 498, beside a canary that writes every 20 minutes.
func polled(ago time.Duration, version int32, highWatermark int64) View {
	v := earlier(loaded, ago, version, 498)
	change(&v.Snapshot.CanaryStats, func(c *facts.Canary) { c.MarkerEvery = 20 * time.Minute })
	setAt(v.Snapshot.Quorum, 3002, func(q *facts.Quorum) { q.HighWatermark = highWatermark })
	return v
}

func TestDualWrite_AStallCountsFromTheFirstRecordToWrite(t *testing.T) {
	for recently, want := range map[int64]Result{500: Pass, 501: Fail} {
		if got := judged(t, DualWrite, polled(time.Minute, 40, 500), polled(2*time.Second, 40, recently), polled(0, 40, 501)); got.Result != want {
			t.Errorf("high watermark %d at the last poll: %s: %s", recently, got.Result, got.Evidence)
		}
	}
}

func TestBacklog_NeedsAControllerThatKeepsWriting(t *testing.T) {
	for version, want := range map[int32]int64{40: 0, 41: 5000} {
		_, memory := Judge(Memory{}, polled(2*time.Second, 40, 5498), nil)
		if j, _ := Judge(memory, polled(0, version, 5498), nil); j.Backlog.Records != want {
			t.Errorf("version %d: %+v", version, j.Backlog)
		}
	}
}
