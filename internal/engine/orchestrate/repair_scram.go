package orchestrate

import (
	"context"
	"slices"
	"strings"
	"time"

	"migrator/internal/phases"
	"migrator/internal/phases/changes"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

const (
	scramRetryAfter = 2 * time.Second
	scramTimeout    = 10 * time.Second
)

// scramRepair creates kraftlog.ScramGuards. Any node can crash and restart, so it runs without a
// plan, in a pause, during a block and while a node is stopped. It never writes a tenant's user:
// Kafka has no conditional update, so that could overwrite a password that was just set.
type scramRepair struct {
	autoRepair
	tried time.Time
}

func (r *scramRepair) start(ctx context.Context) {
	x := r.run
	s, snap := x.rec.state, x.eval.Snapshot
	if r.running() || !snap.Log.Begun().After(r.tried.Add(scramRetryAfter)) {
		return
	}
	if leavesKRaft(s) || !x.mayWriteUnplanned() {
		return
	}
	mechanisms := gates.ScramAtRisk(snap)
	if names := strings.Join(mechanisms, ", "); names == "" || !x.mayRepair(changes.ScramGuards, names) || !r.journal(record.Repair{ScramGuards: names}) {
		return
	}
	r.tried = x.deps.Now()
	r.launch(ctx, x.lockCheck(phases.ActsUnconfirmed(s)), "cannot create the SCRAM guard users; retrying", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, scramTimeout)
		defer cancel()
		return x.deps.Executor.CreateScramGuards(ctx, snap, mechanisms)
	})
}

// leavesKRaft reports that a revert has begun to wait for the last metadata change, or is past that.
func leavesKRaft(s record.State) bool {
	if s.Run == nil {
		return false
	}
	open, _ := s.OpenStep()
	drained := func(step plan.Step) bool { return step.Kind == plan.Drain && !s.Pending(step) }
	return open.Kind == plan.Drain || s.Section() == plan.HandoverSection || slices.ContainsFunc(s.Run.Plan.Steps, drained)
}
