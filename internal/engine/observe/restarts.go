package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/remote/noderead"
)

const (
	restartsSource = "last starts in the brokers' server logs"
	// sampledRestarts is enough for a median that ignores one start after a crash.
	sampledRestarts = 5
	restartsEvery   = 6 * time.Hour
)

// readRestarts times the last restarts of a few brokers. The first round waits for that, as long as for any read.
func (o *Observer) readRestarts(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Restarts {
		return
	}
	meta := s.Meta
	brokers := lists.Filter(o.m.Nodes, func(n config.Node) bool {
		dirs, _ := meta[n.ID].Get()
		return n.Role == cluster.Broker && len(n.Logs.Files) > 0 && len(dirs) > 0
	})
	if len(brokers) == 0 {
		return
	}
	first := o.restarts.refresh(ctx, o, restartsSource, restartsEvery, preflightLimit, func(ctx context.Context) ([]time.Duration, error) {
		took := make([]time.Duration, min(len(brokers), sampledRestarts))
		var reads sync.WaitGroup
		for i := range took {
			reads.Go(func() {
				defer panics.Contain(ctx)
				n := brokers[i*len(brokers)/len(took)]
				dirs, _ := meta[n.ID].Get()
				took[i] = o.lastRestart(ctx, n, dirs[0].Dir)
			})
		}
		reads.Wait()
		return slices.DeleteFunc(took, func(d time.Duration) bool { return d == 0 }), nil
	})
	o.collect(ctx, s, []read{taken(o, &o.restarts, restartsSource, first, func(s *facts.Snapshot, f facts.Fact[[]time.Duration]) {
		s.Restarts = f
	})})
}

// lastRestart returns 0 if the time is unknown.
func (o *Observer) lastRestart(ctx context.Context, n config.Node, logDir string) (took time.Duration) {
	host, err := o.machine(n)
	if err == nil {
		took, err = noderead.LastRestart(ctx, host, n.Logs.Files[0], logDir)
	}
	if err != nil {
		o.deps.Log.Debug("cannot time the last restart", "cluster", o.m.Name, "node", n.ID, "error", cause(err))
	}
	return took
}
