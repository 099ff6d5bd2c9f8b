package orchestrate

import (
	"context"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sleep"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// protectedBrokers are those whose running stop needs its connection limit.
func (x *runner) protectedBrokers() (ids []int32) {
	for _, running := range x.busy {
		if id := running.protects.Load(); id != nil {
			ids = append(ids, *id)
		}
	}
	return ids
}

// removeLimits starts one try for each broker that has none running. Decide repeats them until they succeed.
func (x *runner) removeLimits(ctx context.Context, brokers []int32) {
	for _, id := range brokers {
		a := plan.Action{ID: fmt.Sprint("remove-limit-", id), Node: &id}
		if x.busy[a.ID] != nil {
			continue
		}
		limit, checkLock := x.rec.state.Nodes[id].Limit, x.askingLockCheck() // the limit may be a successor's
		// A controller that has refused the limit also refuses its removal. No permit outlasts this time.
		log, settled := x.eval.Snapshot.Log.Fresh(limit.Changed.Add(2 * x.eval.MaxFactAge)).Get()
		absent := settled && !slices.Contains(log.Limited(), id)
		newest, _ := x.eval.Snapshot.Log.Get()
		undo := limit.Undo(newest, id)
		acting, _ := x.begin(ctx, a.ID)
		go func() {
			defer panics.Contain(ctx)
			err := checkLock(acting)
			if err == nil {
				err = x.deps.Executor.RemoveLimit(acting, id, undo)
			}
			if absent {
				err = nil
			} else if err != nil {
				_ = sleep.For(acting, time.Second) // paces the tries
			}
			x.deliver(ctx, performed{action: a, removal: true, err: err})
		}()
	}
}

func (x *runner) recordRemoval(p performed) {
	if x.limitErr = detailOf(p); p.err == nil {
		x.rec.append(record.KindRepair, service, record.Body{Repair: &record.Repair{LimitRemoved: p.action.Node}})
		x.poll.effect()
		x.poll.look()
	}
}
