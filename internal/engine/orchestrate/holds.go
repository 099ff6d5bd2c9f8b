package orchestrate

import (
	"cmp"
	"slices"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/schedule"
)

// Fleet is the other migrations of the service, as one of them sees them.
type Fleet interface {
	Attach(read func() status.Status)
	Report(s record.State, idle, waiting bool)
	PreviewPlan(p plan.Plan) *schedule.Hold
	StartPlan(p plan.Plan) *schedule.Hold
	StartStep(step plan.Step, urgent bool) *schedule.Hold
}

// alone is the fleet of a migration without any other.
type alone struct{}

func (alone) Attach(func() status.Status)              {}
func (alone) Report(record.State, bool, bool)          {}
func (alone) PreviewPlan(plan.Plan) *schedule.Hold     { return nil }
func (alone) StartPlan(plan.Plan) *schedule.Hold       { return nil }
func (alone) StartStep(plan.Step, bool) *schedule.Hold { return nil }

// restrain replaces the start of a plan, a step or a disruptive action with a wait, if the time or
// another cluster requires it. A section is never held once it has begun, so a stopped node always comes back.
func (x *runner) restrain(d phases.Decision) phases.Decision {
	x.hold = nil
	switch s := x.rec.state; {
	case s.Section() != plan.NoSection:
	case d.Verb == phases.Open, d.Permit && !d.Restore:
		if s.Uncommitted() {
			if why := x.suspectedOutage(); why != "" {
				return phases.Decision{Verb: phases.Wait, Step: d.Step, Why: why}
			}
			x.hold = x.uncommittedHold()
		}
		if x.hold == nil {
			x.hold = x.stepHold(d.Step)
		}
	case d.Verb != phases.Ask:
	case s.Scheduled != nil && s.Scheduled.Digest == d.Offer.Digest:
		x.hold = x.unattendedHold(*d.Offer, s.Scheduled.NotBefore)
		// The start records the short ISRs as a baseline, which would hide an outage that has just begun.
		if why := x.suspectedOutage(); why != "" && x.hold == nil && catalog.Irreversible(s.Scheduled.Plan) {
			return phases.Decision{Verb: phases.Wait, Why: why}
		}
	case s.Scheduled == nil && phases.StartsUnattended(x.cfg, x.rec.state, *d.Offer):
		x.hold = x.unattendedHold(*d.Offer, time.Time{})
	}
	if x.hold == nil {
		return d
	}
	return phases.Decision{Verb: phases.Wait, Step: d.Step, Why: x.hold.Why}
}

// unattendedHold is planHold for a start that no operator is watching. The change that this
// service has not applied may be the very reason not to start.
func (x *runner) unattendedHold(p plan.Plan, notBefore time.Time) *schedule.Hold {
	if h := x.configurationHold(); h != nil {
		return h
	}
	return x.planHold(p, notBefore)
}

func (x *runner) configurationHold() *schedule.Hold {
	if why := x.reloaded.Load().unapplied; why != "" {
		return &schedule.Hold{Reason: schedule.Configuration, Why: why}
	}
	return nil
}

// uncommittedHold treats the remaining steps of an irreversible plan like a scheduled plan.
func (x *runner) uncommittedHold() *schedule.Hold {
	s := x.rec.state
	left := s.Run.Plan
	left.Steps = slices.DeleteFunc(slices.Clone(left.Steps), func(step plan.Step) bool { return !s.Pending(step) })
	return cmp.Or(x.configurationHold(), schedule.OfPlan(x.windows(), left, time.Time{}, x.deps.Now()))
}

func (x *runner) planHold(p plan.Plan, notBefore time.Time) *schedule.Hold {
	if h := schedule.OfPlan(x.windows(), p, notBefore, x.deps.Now()); h != nil {
		return h
	}
	return x.deps.Fleet.StartPlan(p)
}

// offerHold returns the hold that would keep the offered plan from starting if it were approved now.
func (x *runner) offerHold() *schedule.Hold {
	if x.decision.Verb != phases.Ask || x.decision.Offer == nil {
		return nil
	}
	if h := schedule.OfPlan(x.windows(), *x.decision.Offer, time.Time{}, x.deps.Now()); h != nil {
		return h
	}
	return x.deps.Fleet.PreviewPlan(*x.decision.Offer)
}

func (x *runner) stepHold(step plan.Step) *schedule.Hold {
	run := x.rec.state.Run
	// A batch takes nothing from the cluster only if all of its nodes are known to be down.
	down := step.Kind == plan.Roll && !slices.ContainsFunc(step.Batch, func(id int32) bool {
		running, known := x.eval.Snapshot.Running[id].Get()
		return running || !known
	})
	urgent := run.Plan.Revert || x.rec.state.Restoring() || down || step.Kind == plan.FlagBack // until then, an election can finalize the migration
	timed := step
	if step.Kind == plan.Roll && step.Expected == nil {
		timed.Expected = new(cmp.Or(lists.Median(x.rec.state.Took[plan.Roll]), x.eval.StepTimeout).Seconds())
	}
	timed = schedule.WithMigration(timed, run.Plan, run.Done)
	if i := slices.IndexFunc(run.Plan.Steps, func(s plan.Step) bool { return s.Kind == plan.DrillStep }); run.Plan.Is(plan.DrillRole) && step.Kind == plan.Freeze && i >= 0 {
		timed = run.Plan.Steps[i] // a drill on demand freezes nothing while it waits
	}
	if h := schedule.OfStep(schedule.For(x.windows(), run.Plan), timed, x.deps.Now()); h != nil && !urgent {
		return h
	}
	return x.deps.Fleet.StartStep(step, urgent)
}

// report updates the fleet with the resources that this migration currently occupies.
func (x *runner) report() {
	s := x.rec.state
	held := x.hold != nil && x.hold.Reason != schedule.Host // that ends within one restart
	x.deps.Fleet.Report(s, s.Paused || s.Blocked != nil || held, x.hold != nil || phases.Paused(s))
}

// startScheduled starts the offered plan, whose gates have just passed, or cancels an approval of another digest.
func (x *runner) startScheduled(p plan.Plan) bool {
	s := x.rec.state.Scheduled
	if s.Digest != p.Digest {
		return x.cancelApproval(record.Unscheduled{Why: "the plan has changed since it was approved"})
	}
	return x.approve(x.eval.offer.built, Command{Actor: s.By, From: s.From, Grant: s.Grant, Confirm: s.Confirmed})
}

// expireSchedule cancels an approval whose chosen time has been missed.
func (x *runner) expireSchedule() {
	notAfter := x.rec.state.UnusedApproval().NotAfter
	missed := !notAfter.IsZero() && x.deps.Now().After(notAfter)
	if missed && x.eval.seen && !x.eval.lock.Denied() {
		x.cancelApproval(record.Unscheduled{Why: "the plan could not start by " + schedule.Clock(notAfter)})
	}
}

// checkStart refuses an approval that could never take effect. It returns the latest start
// for a chosen time.
func (c *commander) checkStart(r request, p plan.Plan) (notAfter time.Time, err error) {
	now := c.deps.Now()
	if !r.At.IsZero() && r.At.Before(now.Add(-time.Minute)) {
		return notAfter, refuse("usage", 2, "the start time %s is in the past: correct it, or omit it to start now", schedule.Clock(r.At)).of("at")
	}
	start := phases.Latest(now, r.At)
	if windows := c.windows(); windows != nil {
		window, err := schedule.First(windows, p, start)
		if err != nil {
			return notAfter, refuse("window", 3, "%v", err).of("at")
		}
		if !r.At.IsZero() && window.Start.After(start) {
			return notAfter, refuse("window", 3, "the plan does not fit into a change window at that time; "+
				"the next one that is long enough opens on %s", schedule.Clock(window.Start)).of("at")
		}
	}
	if r.At.IsZero() {
		return notAfter, nil
	}
	return start.Add(schedule.Grace), nil
}

// startOrSchedule journals a complete approval.
func (c *commander) startOrSchedule(r request, built *planner.Built, notAfter time.Time) error {
	p := built.Plan
	if c.run.planHold(p, r.At) != nil {
		return c.note(r, record.KindScheduled, record.Body{Grant: r.Grant, Scheduled: &record.Scheduled{Plan: p.Called(), Digest: p.Digest, Confirmed: r.Confirm,
			First: c.rec.firstApproval(p, r.Command), NotBefore: r.At, NotAfter: notAfter}})
	}
	return c.start(r, built)
}
