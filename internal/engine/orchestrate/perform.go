package orchestrate

import (
	"cmp"
	"context"

	"migrator/internal/base/cmdline"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/phases/restartorder"
)

// perform carries out one decision. It answers true when the state changed and
// there may be more to decide at once.
func (x *runner) perform(ctx context.Context, d phases.Decision) bool {
	x.rec.flush()
	x.rec.backlog.open = !x.rec.backlog.rejected && x.bringsBack(d)
	defer func() { x.rec.backlog.open = false }()
	if x.rec.broken != nil && !x.rec.backlog.open {
		return false
	}
	switch d.Verb {
	case phases.Ask:
		if x.rec.state.Scheduled != nil {
			return x.startScheduled(*d.Offer)
		}
		return x.rec.expireApproval(*d.Offer) || x.approveBySelf(*d.Offer)
	case phases.Advance:
		return x.rec.append(record.KindMoved, service, record.Body{Moved: &record.Moved{From: x.rec.state.Phase, To: d.To, Why: d.Why}})
	case phases.Drift, phases.Block:
		if b := x.rec.state.Blocked; b != nil && b.Ends == d.Blocked.Ends && b.Automatic() == d.Blocked.Automatic() {
			return false
		}
		b := d.Blocked
		return x.rec.append(record.KindBlocked, service, record.Body{Blocked: &b})
	case phases.Restore: // its files are stored already
		return x.approve(&planner.Built{Plan: *d.Offer}, Command{Actor: service})
	case phases.Lift:
		return x.rec.append(record.KindLifted, service, record.Body{})
	case phases.Open:
		return x.open(ctx, d.Step, d.Why)
	case phases.Act:
		return x.act(ctx, d)
	case phases.RemoveLimit:
		x.removeLimits(ctx, d.Brokers)
		return false
	case phases.Witness:
		return x.outcome(performed{action: d.Actions[0]}, record.Outcome{Step: d.Step.ID, Action: d.Actions[0].ID, OK: true, Detail: "performed manually: " + d.Why})
	case phases.Again:
		again := record.Retried{Why: d.Why}
		for _, a := range d.Actions {
			again.Starts = append(again.Starts, a.ID)
		}
		return x.rec.append(record.KindRetried, service, record.Body{Retried: &again})
	case phases.CloseStep:
		return x.closeStep(d.Step)
	case phases.ClosePlan:
		run := x.rec.state.Run.Plan
		return x.endPlan(record.KindPlanDone, service, record.Body{Plan: &record.PlanRef{Of: run.Of, Phase: run.Phase, Digest: run.Digest}})
	case phases.Onward:
		return x.rec.append(record.KindOnward, service, record.Body{})
	case phases.Finish:
		return x.rec.append(record.KindFinished, service, record.Body{})
	default:
		return false
	}
}

// open journals what the step must remember before anything happens.
func (x *runner) open(ctx context.Context, step plan.Step, why string) bool {
	if x.eval.planConflict() != "" {
		return x.void()
	}
	if x.awaitsDynamicConfigs(step) {
		return false
	}
	if x.keepZnodes(ctx) {
		return false
	}
	cursors, ready, changed := x.markStep(ctx, step)
	if !ready {
		return changed
	}
	baseline := x.eval.baseline(step.Batch)
	baseline.InForce, baseline.Cursors = phases.EffectiveConfigs(x.rec.state, step, x.eval.Snapshot, x.deps.Blobs.Get), cursors
	baseline.Identity = phases.Identities(x.rec.state, step, x.eval.Snapshot, x.deps.Blobs.Get)
	if step.Kind == plan.SoakBegin {
		soak := record.Soak{Phase: x.rec.state.Run.Plan.Phase, Required: x.rec.state.Run.Plan.Limits.Soak, Running: true}
		x.rec.clock = phases.Clock{Soak: soak}
		if !x.rec.append(record.KindSoak, service, record.Body{Soak: &soak}) {
			return false
		}
	}
	x.eval.meter = restartorder.Begin(x.eval.Snapshot)
	return x.rec.append(record.KindOpened, service, record.Body{Opened: &record.Opened{Step: step.ID, With: x.eval.Ahead.With, Baseline: baseline,
		Verdicts: x.eval.seenVerdicts(gates.StepKey(step.ID, "before")), Why: why}})
}

// closeStep records the verdicts that ended a step.
func (x *runner) closeStep(step plan.Step) bool {
	x.canary.noteCanary()
	x.poll.soon = true // the next step needs other facts, and a poll interval for each batch adds up
	if step.Kind == plan.DrillStep {
		soak := x.rec.clock.Soak
		if !x.rec.append(record.KindSoak, service, record.Body{Soak: &soak}) || !x.watchFromDrill() {
			return false
		}
	}
	if step.Kind == plan.Adopt && !x.rec.append(record.KindAdopted, service, record.Body{}) {
		return false
	}
	done := record.StepDone{Step: step.ID, Load: x.eval.meter.Load(x.rec.state), Verdicts: x.eval.seenVerdicts(gates.StepKey(step.ID, "done"))}
	if step.Kind == plan.Compare {
		znode, _ := x.eval.Snapshot.Migration.Get() // the gate stores-agree has just used it
		done.Compared = cmp.Or(znode.Offset, new(int64(0)))
		zk, _ := x.eval.Snapshot.ZKTopics.Get()
		done.StaleQuotas = gates.StaleQuotaZnodes(zk, x.eval.kept, x.rec.state.Accepted)
	}
	return x.rec.append(record.KindStepDone, service, record.Body{StepDone: &done})
}

// void ends a plan that the configuration no longer describes.
func (x *runner) void() bool {
	run := x.rec.state.Run.Plan
	why := x.eval.planConflict()
	if !x.endPlan(record.KindPlanVoid, service, record.Body{Plan: &record.PlanRef{Of: run.Of, Phase: run.Phase, Digest: run.Digest, Why: why}}) {
		return false
	}
	todo := "run " + cmdline.For(x.cfg.Name, "migrator retry").Code() + "; the remaining steps are then offered as a new plan with a new digest, which starts by itself if its phase needs no approval"
	if run.Revert {
		todo = "run " + cmdline.For(x.cfg.Name, "migrator revert").Code() + " again, and approve its new plan"
	}
	if run.Is(plan.NodeRole) {
		if x.rec.state.Blocked != nil {
			return true // a retry must not lift the block of the resumed plan unseen
		}
		todo = "run " + cmdline.For(x.cfg.Name, "migrator retry").Code() + ", and repeat the node command"
	}
	return x.rec.append(record.KindBlocked, service, record.Body{Blocked: &record.Blocked{What: why,
		ToDo: todo, Headline: "The approved plan no longer matches the configuration.", Why: why}})
}
