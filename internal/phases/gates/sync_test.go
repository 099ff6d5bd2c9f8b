package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestSync_WhenSilenceIsAStall(t *testing.T) {
	for name, c := range map[string]struct {
		offsetEpoch     int32
		idle, elections bool
		outage, timeout time.Duration
		want            SyncState
	}{
		"the log grows":            {want: SyncStalled},
		"dual write has resumed":   {offsetEpoch: 5, want: NoSync},
		"elections interrupt it":   {elections: true, want: SyncStalled},
		"no no-op records":         {idle: true, want: NoSync},
		"ZooKeeper was down":       {outage: 50 * time.Second, want: Syncing},
		"the timeout is increased": {timeout: 5 * time.Minute, want: Syncing},
	} {
		var m syncMemory
		m.Cost.Topics = 1
		begun := time.Now()
		log := facts.Log{Epoch: 5, HighWatermark: 100, Image: kraftlog.Image{State: cluster.StateMigration}}
		for after := time.Duration(0); after <= time.Minute; after += 2 * time.Second {
			v := &View{Now: begun.Add(after), Settings: Settings{MaxFactAge: 15 * time.Second, SyncTimeout: c.timeout}}
			if c.elections && after%(10*time.Second) == 0 {
				log.Epoch++
			}
			if !c.idle {
				log.HighWatermark++
			}
			if v.Snapshot.Log = facts.Known(log, "test", v.Now); after == 0 || after > c.outage {
				v.Snapshot.Migration = facts.Known(facts.MigrationZnode{Present: true, ControllerEpoch: &log.Epoch, Offset: new(int64(90)), OffsetEpoch: &c.offsetEpoch}, "test", v.Now)
			}
			m = m.observe(v, idleMemory{})
		}
		if m.State != c.want {
			t.Errorf("%s: state %d, want %d", name, m.State, c.want)
		}
	}
}
