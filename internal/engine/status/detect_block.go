package status

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// blockedStep prefers the current failure to the one recorded when the block began.
func blockedStep(in *Input, found []Problem) []Problem {
	b := in.State.Blocked
	if b == nil || in.State.Finished {
		return nil
	}
	p := recordedBlock(in)
	// A broker that died also fails the gate inventory, which is no fault of migrations.yaml.
	if i := slices.IndexFunc(found, func(c Problem) bool {
		explainsBlock := b.TimedOut || c.rank <= urgent && slices.Contains(c.Gates, b.Gate)
		return explainsBlock && c.causeID != "" && c.ID != FileEdited
	}); i >= 0 {
		p = found[i]
		if p.Explains, p.Severity, p.causeID = []ConditionID{p.ID}, SeverityNone, ""; b.TimedOut {
			p.Cause = strings.TrimSuffix(p.Cause, ".") + "; the step timed out after " + formatDuration(in.StepTimeout)
			if !b.Automatic() {
				p = p.finally("Then run `" + retryAct(in).CLI + "`.")
			}
		}
	}
	if b.Automatic() && !b.AwaitsLock() {
		p = p.finally("The block then ends automatically.")
	}
	if continues := !b.AwaitsLock() && !in.State.Paused; continues && in.State.Finalizing() && revertOf(*in).Possible {
		p = p.finally("Finalize then continues and cannot be undone. If you intend to revert, pause first.")
	}
	p.ID, p.Since, p.rank, p.Transient = StepBlocked, b.At, halting, false
	// A block that is itself an alarm explains that alarm.
	rivals := found
	if i := slices.IndexFunc(found, func(c Problem) bool { return c.ID == SafetyAlarm && !c.Recovering }); i >= 0 {
		rivals = found[i : i+1]
	}
	if !slices.ContainsFunc(rivals, func(c Problem) bool { return c.rank == outage && independentOfBlock(in, c) }) {
		return []Problem{p}
	}
	if p.rank = secondary; b.TimedOut {
		p = Problem{ID: StepBlocked, Since: b.At, rank: secondary, Headline: "The step has timed out.", Cause: "it made no progress for " + formatDuration(in.StepTimeout)}.
			running("Run %s.", retryAct(in))
		if b.Automatic() {
			p.Action, p.Command, p.Transient = "The block ends automatically after the outage.", nil, true
		}
	}
	return []Problem{p}
}

// awaitsOnlyRetry reports whether the blocked step has since reached its goal.
func awaitsOnlyRetry(in *Input) bool {
	b := in.State.Blocked
	return b != nil && b.Gate == "" && in.Judgement.Set(gates.StepKey(b.Step, "done")).Passing
}

func recordedBlock(in *Input) Problem {
	b := in.State.Blocked
	if b.TimedOut && awaitsOnlyRetry(in) {
		const headline = "The step timed out, but its gates pass now."
		if b.Automatic() {
			return Problem{Headline: headline, Cause: "they must pass in several polls in a row", Action: "Wait for the next polls."}
		}
		return Problem{Headline: headline, Cause: "this plan does not continue automatically after a timeout"}.running("Run %s.", retryAct(in))
	}
	p := Problem{Headline: b.Headline, Cause: b.Why, Action: cmp.Or(b.Action, b.ToDo)}
	if v, _ := in.Judgement.Verdict(b.Gate); v.Result == gates.Fail && v.Profile().Has(gates.TimedSummary) {
		p.Cause = v.Reason().Summary
	}
	if to := in.State.VoidedRevert; to != "" && b.Gate == "" {
		return p.running("Run %s again, and approve its new plan.", revertAct(in, to))
	}
	if b.Ends == record.EndsWithMembers {
		return p.askingForPlan(in)
	}
	if len(b.Restored) > 0 {
		p.Nodes = b.Restored
		return p.running("Fix the cause, then run %s to repeat the step.", retryAct(in))
	}
	step, _ := in.State.OpenStep()
	if slices.ContainsFunc(step.Actions, func(a plan.Action) bool {
		return a.Kind == plan.Start && in.State.Run.Actions[a.ID].Restore && in.State.Run.Actions[a.ID].Succeeded()
	}) {
		p.Cause = humanize.Sentences(p.Cause, "migrator has since started each node that it had tried to stop, unless its `running` command still reported a process.")
		if down := unreachable(in, in.Inventory.Nodes()); len(down) > 0 {
			p.Cause += " Now, " + uncapitalize(describeNodes(in, down).Headline)
		}
	}
	if step.Kind == plan.DrillStep && b.Step != "" && !b.TimedOut {
		p.Cause = "at " + formatClock(b.At) + ", " + p.Cause + currentLeader(in)
		return p.running("Run %s and follow its advice. When all controllers are healthy, run "+cmdline.For(in.Name, "migrator retry").Code()+" to repeat the drill.", quorumAct(in))
	}
	if b.Step != "" && len(step.Batch) > 0 {
		p.Nodes, p.Gates = failedInBatch(in, step), step.Done
		p.Command, p.revives = logsAct(in, p.Nodes[0]), exited(in, p.Nodes)
	}
	if gate := cmp.Or(b.Gate, b.Awaited.Gate); gate != "" && !b.Awaited.Unknown {
		return p.aboutGate(in, gate)
	}
	return p
}

// failedInBatch returns the nodes whose actions failed, or else the entire batch.
func failedInBatch(in *Input, step plan.Step) (ids []int32) {
	for _, a := range step.Actions {
		result := in.State.Run.Actions[a.ID]
		if a.Node != nil && !slices.Contains(ids, *a.Node) && (result.HasFailed() || result.Unclean || slices.Contains(in.State.Blocked.Exited, a.ID)) {
			ids = append(ids, *a.Node)
		}
	}
	if len(ids) == 0 {
		return step.Batch
	}
	return ids
}

// independentOfBlock reports whether an outage has a cause other than the blocked step, so that
// following the block's advice would not end it.
func independentOfBlock(in *Input, p Problem) bool {
	step, _ := in.State.OpenStep()
	switch p.ID {
	case ZooKeeperUnavailable, DualWriteStopped, MetadataDiverged:
		return true
	case QuorumUnavailable, BrokersUnavailable, PartitionsOffline, UnderMinISR:
		p.Nodes = awaitedNodes(in, p)
		return len(lists.Without(p.Nodes, step.Batch)) > 0 || len(p.Nodes) == 0 && in.State.Blocked.TimedOut
	case CanaryCannotWrite:
		return len(lists.Without(p.Nodes, step.Batch)) > 0 || len(p.Nodes) == 0 && (len(step.Batch) == 0 || p.Since.After(in.State.Blocked.At))
	case SafetyAlarm: // the step may have left a node down
		return !anyGate(p.Gates, gates.FailsWithNode) && !slices.Contains(p.Gates, in.State.Blocked.Gate) && (len(p.Gates) > 0 || in.Located.Emergency == "")
	default:
		return false
	}
}
