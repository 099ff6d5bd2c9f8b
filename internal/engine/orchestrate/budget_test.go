package orchestrate_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/simcluster"
)

// loadRecorder notes what the service asks of the cluster.
type loadRecorder struct {
	*simcluster.Life
	only func(observe.Want) bool // nil records every poll

	mu    sync.Mutex
	polls []time.Time
	wants []observe.Want
	pace  canary.Pace
}

func (r *loadRecorder) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	if r.only == nil || r.only(want) {
		r.mu.Lock()
		r.polls, r.wants = append(r.polls, time.Now()), append(r.wants, want)
		r.mu.Unlock()
	}
	return r.Life.Round(ctx, want)
}

func (r *loadRecorder) SetPace(p canary.Pace) { r.pace = p }

func TestBudget_HoldsWhileABatchRestarts(t *testing.T) {
	skipLong(t)
	t.Parallel()
	o := simcluster.Options{Seed: 1, Brokers: 40, Restart: 20 * time.Second, Topics: []simcluster.Topic{{Name: "orders", Partitions: 20_000, Replicas: 3, MinISR: 2}}}
	simulate(t, o, func(h *fixture) {
		r := loadRecorder{only: func(w observe.Want) bool { return len(w.Restarting) == 1 }}
		h.restart(withDeps(func(d *orchestrate.Deps) {
			r.Life, d.Observer, d.Canary = d.Observer.(*simcluster.Life), &r, &r
		}))
		batch := h.reach(restartsAtOnce(1)).Step.Batch
		time.Sleep(10 * time.Second)
		h.end()
		if len(r.polls) < 5 || r.pace != (canary.Pace{Metadata: 50 * time.Second}) {
			h.t.Fatalf("%d polls; the canary's pace: %+v", len(r.polls), r.pace)
		}
		for i, at := range r.polls[1:] {
			if gap, want := at.Sub(r.polls[i]), r.wants[i]; gap < 1500*time.Millisecond || !want.Rest || !slices.Equal(want.Restarting, batch) {
				h.t.Errorf("a poll after %s: %+v", gap, want)
			}
		}
	})
}

func TestBudget_TheLongestPollGapCompletesAMigrationQuietly(t *testing.T) {
	t.Parallel()
	// A poll that takes this long simulates the gap at 200,000 partitions, with even older facts.
	simulate(t, simcluster.Options{Seed: 1, Reading: 9 * time.Second, Roll: config.Roll{RestartTime: 2 * time.Minute}}, func(h *fixture) {
		h.reachQuietly(hasRunStatus(status.Finished))
	})
}

func TestBudget_ThePollGapDoesNotDelayTheStopOfABrokerThatWouldDeleteRecords(t *testing.T) {
	skipLong(t)
	t.Parallel()
	o := simcluster.Options{Seed: 1, Topics: []simcluster.Topic{{Name: "orders", Partitions: 75_000, Replicas: 3, MinISR: 2}}} // 6 s between polls
	simulate(t, o, func(h *fixture) {
		h.c.DropDynamic(h.reach(restartsAtOnce(1)).Step.Batch[0], cluster.ZKMigrating, 1)
		h.reach(hasRunStatus(status.Blocked))
		effects := h.c.Effects()
		start, stop := effects[len(effects)-2], effects[len(effects)-1]
		// The simulated broker logs the line 2 s after its start.
		if after := stop.At.Sub(start.At); start.Action.Kind != plan.Start || stop.Action.Kind != plan.Stop || after > 3500*time.Millisecond {
			h.t.Errorf("%s came %s after %s", stop.Action.ID, after, start.Action.ID)
		}
	})
}

func TestBudget_ALongSyncMeetsNoScanAndNoCommandOnEveryBroker(t *testing.T) {
	withManyUsers(t, func(h *fixture) {
		var r loadRecorder
		h.restart(withDeps(func(d *orchestrate.Deps) { r.Life, d.Observer = d.Observer.(*simcluster.Life), &r }))
		h.reach(func(s status.Status) bool { return syncs(s) && s.Step != nil && s.Step.Kind == plan.DrillStep })
		time.Sleep(5 * time.Second)
		r.mu.Lock()
		defer r.mu.Unlock()
		if w := r.wants[len(r.wants)-1]; !w.Yield || w.Topics || !w.Rest || !slices.Equal(w.Restarting, []int32{3001, 3002, 3003}) {
			h.t.Errorf("%+v", w)
		}
	})
}
