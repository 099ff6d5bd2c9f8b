package orchestrate

import (
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/restartorder"
)

// view is what the gates may look at now.
func (m *Machine) view(now time.Time) gates.View {
	v := gates.View{Snapshot: m.snap, Settings: phases.GateSettings(m.live, m.state.ClusterID, m.snap, &m.memo), Phase: m.state.Phase, Onward: m.state.Onward, Expected: m.state.Expected(), Short: m.state.Short,
		Accepted: m.state.Accepted, DrillsWanted: m.cfg.Drill.Kinds, DrillsPassed: m.state.PassedDrills(),
		Kept: m.kept, Stopped: m.state.Stopped(), Now: now, Memory: m.memory,
		Soak: gates.Soak{Required: m.cfg.Soak(m.cfg.Drill.Phase), Elapsed: m.clock.Elapsed, Running: m.state.Soak != nil,
			HasLeader: m.clock.HasLeader, Leader: m.clock.Leader, LeaderEpoch: m.clock.LeaderEpoch, Incarnations: m.clock.Incarnations}}
	v.Rehearsals = m.state.Rehearsals
	v.Shape, v.ShapeKnown = m.shape()
	if m.state.Soak == nil || m.state.Soak.Phase != m.cfg.Drill.Phase {
		v.Soak.Elapsed, v.Soak.Running = 0, false
	}
	if m.state.Run == nil {
		return v
	}
	v.Plan, v.Revert = m.state.Run.Plan.Phase, m.state.Run.Plan.Revert
	step, opened := m.state.OpenStep()
	if !opened {
		next := restartorder.NextStep(m.state, m.snap, m.inv, m.ahead)
		if next.Step == nil {
			return v
		}
		step = *next.Step
	}
	v.Step = &gates.Step{ID: step.ID, Kind: m.state.Run.Plan.Between(step).Kind, Batch: m.state.Left(step.Batch), Mode: step.Mode, Opened: opened,
		NotBefore: m.state.Run.LastEffect, Impact: step.Impact, NotPreferred: m.state.Run.NotPreferred, Installs: step.Installs(), Raises: step.Raises()}
	v.Step.Earlier, v.Step.Later = m.state.Rolled(step)
	if opened {
		v.Step.Baseline = m.state.Run.Baseline
	}
	return v
}

// situation is what Decide sees beside the state.
func (m *Machine) situation() phases.Situation {
	in := phases.Situation{Snapshot: m.snap, Judgement: m.judgement, Ahead: m.ahead, Course: m.course, Located: m.located, Inventory: m.inv,
		OfferWhy: m.offer.why, Busy: m.busyNames(), Draining: m.draining, Progress: m.progress.at,
		StepTimeout: m.cfg.Gates.StepTimeout, SoakOfLoad: m.cfg.Soak(cluster.Load),
		Deaths: m.deaths, Planned: m.toWrite(), PollInterval: m.cfg.Gates.PollInterval, MaxFactAge: m.cfg.Gates.MaxFactAge}
	if m.offer.built != nil {
		in.Offer = &m.offer.built.Plan
	}
	if !m.seen {
		in.Located.Why = "no snapshot yet"
	}
	return in
}
