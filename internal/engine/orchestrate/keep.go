package orchestrate

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// keepLimit bounds the backup before a plan: a way back must not wait long for
// what is a second copy already, the plan initial having saved the first.
const keepLimit = 2 * time.Minute

const keepAction = "backup-znodes"

// keepZnodes begins the backup before a plan's first step and says whether it is
// under way. One that fails is logged and holds nothing back. The plan initial
// saves the znodes by a step of its own, and a restoration must not wait.
func (x *runner) keepZnodes(ctx context.Context) bool {
	run := x.rec.state.Run
	exempt := x.rec.state.Restoring() || !run.Plan.Revert && run.Plan.Phase == cluster.Initial
	needless := len(run.Done) > 0 || x.rec.state.Onward
	if x.deps.KeepZnodes == nil || needless || exempt {
		return false
	}
	this := fmt.Sprintf("%d %s", x.rec.state.Attempt, run.Plan.Digest)
	if x.keptBefore == this {
		_, underWay := x.busy[keepAction]
		return underWay
	}
	x.keptBefore = this
	label := string(run.Plan.Phase)
	if run.Plan.Revert {
		label = "revert-to-" + label
	}
	running, _ := x.begin(ctx, keepAction)
	go func() {
		defer panics.Contain(ctx)
		taking, cancel := context.WithTimeout(running, keepLimit)
		defer cancel()
		file, err := x.deps.KeepZnodes(taking, label)
		if err != nil {
			x.deps.Log.Warn("the znode backup before this plan failed; continuing", "cluster", x.cfg.Name, "plan", label, "error", err.Error())
		} else {
			x.deps.Log.Info("znodes backed up", "cluster", x.cfg.Name, "plan", label, "file", file)
		}
		x.deliver(ctx, performed{action: plan.Action{ID: keepAction}})
	}()
	return true
}
