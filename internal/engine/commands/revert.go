package commands

import (
	"errors"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
	"migrator/internal/revert"
)

func revertTargets(*Input) []string {
	return []string{string(cluster.Initial), string(cluster.Load), string(plan.FormerSoftware)}
}

// IsRevertTarget reports whether a revert can be requested with this target.
func IsRevertTarget(to cluster.Phase) bool { return slices.Contains(revertTargets(nil), string(to)) }

func revertTo(in *Input, target string) Command {
	s, to := in.State, cluster.Phase(target)
	if !IsRevertTarget(to) {
		return impossible("no-way-back", "the target of a revert must be load, initial or software")
	}
	row, err := RevertPlan(s, to)
	if err != nil {
		return impossible("no-way-back", "%v", err)
	}
	route := revert.ChooseFor(revert.Inputs{Inputs: planner.Inputs{Migration: in.Config, Snapshot: in.Snapshot, Plan: row}, State: s})
	restarting := in.busy() || len(s.StoppedByUs()) > 0 && s.Blocked == nil
	switch {
	case in.awaitsSafePoint(route.Unknown):
		return observed("in-the-middle", "the revert is offered at the next safe point, after the current step: review it then with %s",
			cmdline.For(in.Migration, "migrator revert --to %v", to).Code())
	case in.LongElection:
		return observed("in-the-middle", "a leader election is running: interrupt it with %s, and repeat the command", cmdline.For(in.Migration, "migrator pause").Code())
	case restarting:
		return observed("in-the-middle", "nodes of the current step are restarting (%s): run %s to hold the plan, "+
			"and repeat the command when they are back", in.Decision.Why, cmdline.For(in.Migration, "migrator pause").Code()).settling(route.Unknown)
	case s.Section() == plan.HandoverSection && s.Blocked == nil:
		return observed("in-the-middle", "the running revert is returning the controller role to a broker (%s): "+
			"repeat the command after its step follow", in.Decision.Why)
	case s.Removing():
		return observed("in-the-middle", "broker %d is being removed: repeat the command when that plan has ended, or after %s",
			s.Member().Node, cmdline.For(in.Migration, "migrator migration abandon").Code())
	case !row.Journey && in.NothingBegun():
		return observed("nothing-to-do", "there is nothing to revert, because the migration has not begun")
	case route.Refused != "":
		return observed("no-way-back", "revert to %s: %s", route.To, route.Refused).settling(route.Unknown)
	case !row.Journey && len(route.Steps) == 0:
		return observed("nothing-to-do", "a revert to %s has nothing to do: %s", to, route.Why)
	}
	requested := to == s.RequestedRevert() || s.RevertPending() && to == s.Agreed.Target()
	return possible().as("Review the revert", requested).forApprover(true)
}

// RevertPlan returns the catalog plan for a revert target. While a pre-migration plan is running,
// there are no controllers to stop, so a revert to initial means a downgrade.
func RevertPlan(s record.State, to cluster.Phase) (catalog.Plan, error) {
	run := s.MainRun()
	upgrading := run != nil && run.Plan.Of != "" && run.Plan.Of != plan.Adoption
	switch {
	case to == plan.FormerSoftware, to == cluster.Initial && upgrading && run.Plan.Phase == cluster.Initial:
		return catalog.Downgrade(s.Phase), nil
	case s.Onward:
		return catalog.Plan{}, errors.New("the migration is past the point of no return and cannot be reverted to ZooKeeper. " +
			"The target software reverts Kafka 4.x to 3.9")
	default:
		return catalog.RevertTo(to), nil
	}
}

// NothingBegun reports that no plan and no operator has provisioned a controller yet.
func (in *Input) NothingBegun() bool {
	s := in.State
	znode, read := in.Snapshot.Migration.Get()
	noControllers := read && !znode.Present && in.Course.Adoption == nil
	firstAttempt := s.Phase == cluster.Initial && s.Reached == "" && s.Attempt == 1
	return noControllers && firstAttempt && s.Run == nil
}

// awaitsSafePoint reports that the pause for a revert has not let it be planned yet. unknown
// means that facts are missing, as they are until a started node responds.
func (in *Input) awaitsSafePoint(unknown bool) bool {
	s := in.State
	if s.RequestedRevert() == "" || s.Blocked != nil || phases.Paused(s) {
		return false
	}
	return unknown || in.busy() || len(s.StoppedByUs()) > 0
}

// YieldsToRevert reports that a request for this revert must pause the migration. Otherwise, the next
// restart could begin during the poll or the review, and each restart changes the revert's digest.
func (in *Input) YieldsToRevert(to cluster.Phase) bool {
	s := in.State
	finalized := s.Phase == cluster.Finalize || in.Snapshot.Ended()
	switch {
	case finalized && to != plan.FormerSoftware:
		return false
	case s.RequestedRevert() != "": // the request changes its target
		return true
	case s.Run == nil || in.standsStill():
		return false
	case s.Runs(plan.RevertRole): // a repeated command must not stop the revert that it asks for
		return s.Run.Plan.Phase == cluster.Load && to == cluster.Initial
	default: // a revert waits for the end of a removal, and a cleanup ignores a pause
		return !s.Removing() && !s.Runs(plan.CleanupRole)
	}
}

// standsStill reports that the running plan leaves time for a review. For a blocked plan, a pause
// would also end the automatic attempts to start a stopped node.
func (in *Input) standsStill() bool {
	s := in.State
	step, _ := s.OpenStep()
	paused := phases.Paused(s) && !s.FleetPause
	waits := in.awaitsWindow() || s.HeldForRevert() || step.Kind == plan.SoakEnd
	return paused || waits || s.Blocked != nil
}
