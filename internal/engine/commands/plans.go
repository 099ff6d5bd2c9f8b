package commands

import (
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/schedule"
)

// pause is on the target of a revert, if it is for one.
func pause(in *Input, revertTo string) Command {
	s := in.State
	individual := s.Paused && !s.FleetPause
	sameRequest := revertTo == "" || revertTo == string(s.RequestedRevert())
	plansRemain := s.Phase != cluster.Finalize || in.Config.Journey() || s.Onward
	switch {
	case individual && sameRequest:
		return in.alreadyPaused()
	case revertTo != "":
		return possible().as("Pause for this revert", in.YieldsToRevert(cluster.Phase(revertTo)))
	case s.Paused:
		return possible().as("Keep paused when the fleet resumes", true)
	case s.Run != nil:
		return possible().as("Pause at the next safe point", true)
	default: // an offered plan already waits for an operator
		awaitsOperator := in.Decision.Verb == phases.Ask || s.RevertPending()
		return possible().as("Pause before the next plan", s.Scheduled != nil || plansRemain && !awaitsOperator)
	}
}

func fleetPause(in *Input, _ string) Command {
	if in.State.Paused {
		return in.alreadyPaused()
	}
	return possible()
}

func (in *Input) alreadyPaused() Command {
	return impossible(AlreadyDone, "%s has already paused the migration", sanitize.Line(in.State.PausedBy))
}

func resume(in *Input, _ string) Command {
	if !in.State.Paused {
		return impossible(AlreadyDone, "the migration is not paused")
	}
	return possible("the pause of "+exactly(in.State.PausedAt)).as("Resume", true)
}

func fleetResume(in *Input, _ string) Command {
	if s := in.State; s.Paused && !s.FleetPause {
		return impossible("paused", "%s paused this cluster individually: run %s to resume it",
			sanitize.Line(s.PausedBy), cmdline.For(in.Migration, "migrator resume").Code())
	}
	return resume(in, "")
}

func retry(in *Input, _ string) Command {
	switch b := in.State.Blocked; {
	case b != nil:
		blocksAgain := b.Gate != "" && in.fails(b.Gate)
		return possible("the block of "+exactly(b.At)).as("Retry", !blocksAgain)
	case in.State.Healed: // a script that fixes the cause and then retries must not fail because it was slower
		return impossible(AlreadyDone, "the block has ended without a retry")
	default:
		return impossible("not-blocked", "the migration is not blocked")
	}
}

// exactly tells two events of one minute apart.
func exactly(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05.000 UTC") }

// abandon is suggested only for a plan that does not continue automatically.
func abandon(in *Input, _ string) Command {
	s := in.State
	if why := phases.WhyNotAbandon(s, in.Snapshot); why != "" {
		return observed("not-abandonable", "the plan cannot be abandoned: %s", why)
	}
	step, _ := s.OpenStep()
	stalled := s.Blocked != nil || step.Kind == plan.Watch
	return possible("the plan "+s.Run.Plan.Called(), "its digest "+s.Run.Plan.Digest).as("Abandon this plan", stalled).forApprover(true)
}

// skip is possible only for the next plan, because later ones have not been reviewed.
func skip(in *Input, name string) Command {
	s := in.State
	row, _ := catalog.Named(name)
	var c Command
	switch {
	case !row.Optional:
		return impossible(Usage, "this plan cannot be skipped: only %s, %s and %s can, when they are next",
			catalog.Features, catalog.DynamicQuorum, catalog.Retire)
	case s.HeldForRevert():
		return in.heldForRevert()
	case s.Completed[name].Skipped:
		return impossible(AlreadyDone, "the plan %s has already been skipped", name)
	case s.Run != nil && !slices.Contains(skipTargets(in), name):
		return impossible("plan-runs", "%s", in.DescribeRun())
	case s.Run != nil:
		c = abandon(in, "")
	case !slices.Contains(skipTargets(in), name):
		return impossible("not-now", "the plan %s is not the next plan: %s", name, in.Decision.Why)
	default:
		c = possible().as("", true)
	}
	return c.as("Skip this plan", c.Suggested).forApprover(true)
}

func skipTargets(in *Input) []string {
	s := in.State
	next, _ := in.Course.First(s.Phase)
	if s.Run != nil {
		next, _ = catalog.Named(s.Run.Plan.Called())
	}
	if !s.Onward || !next.Optional || s.Runs(plan.CleanupRole) {
		return nil
	}
	return []string{next.Name}
}

// retire only starts the watch for ZooKeeper's other clients. The plan that follows needs an approval.
func retire(in *Input, _ string) Command {
	switch s := in.State; {
	case s.Did(catalog.Retire) && !s.Completed[catalog.Retire].Skipped:
		return impossible(AlreadyDone, "ZooKeeper has already been decommissioned")
	case !in.Config.AcceptsSoftware():
		return impossible("not-now", "migrator does not stop ZooKeeper on Kubernetes: remove it with the chart's values from %s",
			cmdline.For(in.Migration, "migrator migration export --format helm").Code())
	case s.Finished:
		return possible().as("Decommission ZooKeeper", true)
	case s.Onward:
		return impossible(AlreadyDone, "the plan retire is offered when its gates pass")
	default:
		return impossible("not-now", "Kafka needs ZooKeeper until the migration is finalized")
	}
}

func drill(in *Input, _ string) Command {
	switch s := in.State; {
	case s.HeldForRevert():
		return in.heldForRevert()
	case s.Run != nil:
		return impossible("plan-runs", "the plan %s is running: run the drill after it has ended", s.Run.Plan.Called())
	case !phases.MayDrill(s, in.Snapshot):
		return observed("not-now", "a drill can run only in phase dual-write, or in load after the metadata migration, "+
			"while no plan is running: %s", in.Decision.Why)
	case s.Paused && s.Scheduled != nil:
		return impossible("not-now", "a drill cannot run while the migration is paused: %s also lets the scheduled plan %s start; "+
			"to prevent that, run %s first", cmdline.For(in.Migration, "migrator resume").Code(), s.Scheduled.Plan,
			cmdline.For(in.Migration, "migrator migration withdraw").Code())
	case s.Paused:
		return impossible("not-now", "a drill cannot run while the migration is paused: run %s first", cmdline.For(in.Migration, "migrator resume").Code())
	default:
		return possible()
	}
}

// awaitsWindow reports that the next step may not start before a change window opens.
func (in *Input) awaitsWindow() bool { return in.Hold != nil && in.Hold.Reason == schedule.Window }
