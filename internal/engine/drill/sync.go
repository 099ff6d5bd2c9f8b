package drill

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/sleep"
)

// syncEvery keeps the drill from competing with a long sync.
const syncEvery = time.Second

// claimTimeout is how long the old controller stays down while the new one has not claimed
// ZooKeeper. A claim takes a few requests at any cluster size.
const claimTimeout = 30 * time.Second

// syncing reports that the failover is complete except for the new leader's full sync to ZooKeeper.
func (d *run) syncing() bool {
	return d.takeDone && !d.seen.writeAt.IsZero() && d.seen.named != nil && d.seen.dualAt.IsZero()
}

// followSync takes a sample if one is due. The write gives an idle cluster a record to mirror.
func (d *run) followSync(ctx context.Context) {
	if !d.syncOutlasts || d.seen.done() || time.Since(d.sampled) < syncEvery {
		return
	}
	d.sampled = time.Now()
	for _, ask := range []probe{askLeader(d.p, d.seen.from), askWrite(d.p), askStores(d.p)} {
		d.seen.see(timed(ctx, ask, probeDeadline))
	}
}

// awaitSync waits for as long as the sync makes progress, and returns why it did not end.
func (d *run) awaitSync(ctx context.Context) (why string) {
	f, epoch := &d.seen, d.seen.epoch
	for range sleep.Poll(ctx, syncEvery) {
		if d.followSync(ctx); !d.syncOutlasts || f.done() {
			return ""
		}
		if f.epoch != epoch {
			return fmt.Sprintf("controller %d was elected during the full sync to ZooKeeper", f.leader)
		}
		if time.Now().After(f.sync.Deadline(d.l.Sync)) {
			return fmt.Sprintf("dual write did not resume: the full sync of controller %d has made no progress for %v (gates.sync_stall_timeout), and %s", f.leader, d.l.Sync.Silence, f.dualWriteStage())
		}
	}
	return "the full sync to ZooKeeper had not ended"
}
