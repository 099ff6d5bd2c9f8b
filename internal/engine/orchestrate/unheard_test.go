package orchestrate_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/execute"
	"migrator/internal/engine/nodectl"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/simcluster"
)

// unheard is an executor whose first stop of a broker does not reach it; in that
// moment another broker dies, for a while.
type unheard struct {
	orchestrate.Executor
	c     *simcluster.Cluster
	back  time.Time // when the other one runs again
	early bool      // a broker was stopped before that
}

const away = time.Minute

func (u *unheard) Do(ctx context.Context, t execute.Task) (execute.Result, error) {
	brokers, _ := u.c.NodeIDs()
	stops := t.Action.Kind == plan.Stop && t.Step.Kind == plan.Roll && *t.Action.Node < 3000
	if stops && u.back.IsZero() {
		other := brokers[0]
		if other == *t.Action.Node {
			other = brokers[1]
		}
		u.back = time.Now().Add(away)
		u.c.Crash(other, true)
		time.AfterFunc(away, func() { u.c.Repair(other) })
		return execute.Result{}, fmt.Errorf("%w: %w", nodectl.ErrNotBegun, errors.New("ssh b1: connection refused"))
	}
	if stops && time.Now().Before(u.back) {
		u.early = true
	}
	return u.Executor.Do(ctx, t)
}

// A stop was tried for twenty seconds on end, and given although another broker
// had died since its gates were judged. No person is needed for such a moment.
func TestAStopThatDidNotReachItsBrokerWaitsWhileAnotherIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		u := &unheard{c: c}
		r := newFixture(t, c, s).start(withDeps(func(d *orchestrate.Deps) { u.Executor, d.Executor = d.Executor, u }))
		ok, last := r.attend(30*time.Minute, func(st status.Status) bool {
			return st.RunStatus == status.Blocked || st.Phase != nil && *st.Phase == cluster.Load && st.PhaseComplete
		}, r.onward)
		if !ok || last.RunStatus == status.Blocked || u.back.IsZero() || u.early {
			t.Errorf("%s %q, a broker was stopped early %v\n%s", last.RunStatus, last.Detail, u.early, tail(s, 25))
		}
	})
}

// A service killed right before a stop gave it as soon as it was back, on gates judged
// in its earlier life: another broker had died since.
func TestAStopThatWasNeverGivenWaitsAfterARestartWhileAnotherIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, s := simcluster.New(simcluster.Options{Seed: 1}), simcluster.NewStore()
		var broker int32
		r := newFixture(t, c, s).start(killedAt(afterEntry, func(_ uint64, kind string, b record.Body) bool {
			if kind != string(record.KindIntent) || !strings.HasPrefix(b.Intent.Action, "stop-") {
				return false
			}
			n, err := strconv.ParseInt(strings.TrimPrefix(b.Intent.Action, "stop-"), 10, 32)
			broker = int32(n)
			return err == nil && n < 3000
		}))
		r.follow(30 * time.Minute)
		r.end()
		if broker == 0 {
			t.Fatal("no broker was to be stopped")
		}
		ids, _ := c.NodeIDs()
		other := ids[slices.IndexFunc(ids, func(id int32) bool { return id != broker })]
		c.Crash(other, true)
		back := time.Now().Add(away)
		time.AfterFunc(away, func() { c.Repair(other) })
		r.start()
		ok, last := r.attend(30*time.Minute, func(st status.Status) bool {
			return st.RunStatus == status.Blocked || st.Phase != nil && *st.Phase == cluster.Load && st.PhaseComplete
		}, r.onward)
		if !ok || last.RunStatus == status.Blocked {
			t.Errorf("%s %q\n%s", last.RunStatus, last.Detail, tail(s, 25))
		}
		for _, e := range c.Effects() {
			if e.Action.Kind == plan.Stop && *e.Action.Node < 3000 && e.At.Before(back) {
				t.Errorf("%s was given %s before broker %d was back", e.Action.ID, back.Sub(e.At), other)
			}
		}
	})
}
