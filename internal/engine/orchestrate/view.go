package orchestrate

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/restartorder"
)

// view is what the gates may look at now.
func (e *evaluator) view(now time.Time) gates.View {
	v := gates.View{Snapshot: e.Snapshot, Settings: phases.GateSettings(e.rec.live, e.rec.state.ClusterID, e.Snapshot, &e.memo),
		Phase: e.rec.state.Phase, Onward: e.rec.state.Onward,
		Expected: e.expectedFiles, Short: e.rec.state.Short,
		Accepted: e.rec.state.Accepted, DrillsWanted: e.cfg.Drill.Kinds, DrillsPassed: e.rec.state.PassedDrills(e.cfg.Drill.Counted(cluster.DualWrite)),
		Kept: e.kept, Stopped: e.rec.state.Stopped(), Now: now, Memory: e.memory,
		Soak: gates.Soak{Required: e.cfg.Soak(cluster.DualWrite), Elapsed: e.rec.clock.Elapsed, Running: e.rec.state.Soak != nil,
			HasLeader: e.rec.clock.HasLeader, Leader: e.rec.clock.Leader, LeaderEpoch: e.rec.clock.LeaderEpoch, Incarnations: e.rec.clock.Incarnations}}
	v.Settings.StepTimeout, v.Settings.MaxFactAge = e.StepTimeout, e.MaxFactAge
	v.Rehearsals, v.Znodes = e.rec.state.Rehearsals, e.rec.state.ZnodeHistory()
	v.Edits, v.EditRisks, v.ApprovalWaits = e.Edits, e.editRisks, e.rec.state.UnusedApproval().Plan != ""
	v.Unadopted = e.Course.Adoption != nil || e.rec.state.Adopting()
	v.Soaking, v.Traffic, v.DisturbedUntil = e.rec.state.Soaking(), e.Traffic, e.watch.DisturbedUntil()
	v.CompleteScan, v.Idle = e.needsCompleteScan(), e.idle()
	v.Shape, v.ShapeKnown = e.shape()
	if e.rec.state.Soak == nil || e.rec.state.Soak.Phase != cluster.DualWrite {
		v.Soak.Elapsed, v.Soak.Running = 0, false
	}
	if phases.WatchesSchedule(e.rec.state) {
		w := e.rec.state.Watched
		v.Soak.HasLeader, v.Soak.Leader, v.Soak.LeaderEpoch, v.Soak.Incarnations = w.HasLeader, w.Leader, w.LeaderEpoch, w.Incarnations
	}
	if e.rec.state.Run == nil {
		return v
	}
	if !v.Unadopted && !e.rec.state.Restarting() { // these plans lead to no phase
		v.Plan, v.Revert = e.rec.state.Run.Plan.Phase, e.rec.state.Runs(plan.RevertRole)
	}
	v.Member = e.rec.state.Member()
	step, opened := e.rec.state.OpenStep()
	if !opened {
		next := restartorder.NextStep(e.rec.state, e.Snapshot, e.rec.inv, e.Ahead)
		if next.Step == nil {
			return v
		}
		step = *next.Step
	}
	v.Step = &gates.Step{ID: step.ID, Kind: e.rec.state.Run.Plan.Between(step).Kind, Batch: e.rec.state.Judged(step), Mode: step.Mode, Opened: opened,
		NotBefore: e.rec.state.Run.LastEffect, Impact: step.Impact, MinISR: step.MinISR, NotPreferred: e.keptLeaders(), Installs: step.Installs(), Raises: step.Raises()}
	v.Step.Earlier, v.Step.Later = e.rec.state.Rolled(step)
	if opened {
		v.Step.Baseline, v.Step.OpenedAt = e.rec.state.Run.Baseline, e.rec.state.Run.OpenedAt
		if step.TakesOver() {
			release := e.rec.state.Run.Actions[step.Actions[0].ID]
			v.Step.OnHold, v.Step.ReleasedAt = !release.Succeeded(), release.Ended
		}
	}
	return v
}
