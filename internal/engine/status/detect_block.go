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
	p := currentBlock(in, found)
	if b.Automatic() && !b.AwaitsLock() {
		p = p.finally("The block then ends automatically.")
	}
	if continues := !b.AwaitsLock() && !in.State.Paused; continues && finalizeCanBeReverted(in) {
		p = p.finally("Finalize then continues and cannot be undone. If you intend to revert, pause first.")
	}
	if slices.ContainsFunc(p.Nodes, in.runsWithoutConfigs) {
		p.harm = gates.DataLoss
	}
	p.ID, p.Since, p.rank, p.Transient = StepBlocked, b.At, halting, false
	// A block that is itself an alarm explains that alarm.
	if alarm, ok := lists.Find(found, current(SafetyAlarm)); ok {
		found = []Problem{alarm}
	}
	if !slices.ContainsFunc(found, func(c Problem) bool { return c.rank == outage && independentOfBlock(in, c) }) {
		return []Problem{p}
	}
	if p.rank = secondary; b.TimedOut {
		p = Problem{Since: b.At, rank: secondary, Headline: "The step has timed out.", Manual: gateSection(b.Awaited.Gate),
			Cause: "it made no progress for " + formatDuration(in.StepTimeout)}.running("Run %s.", retryAct(in))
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
		p = p.running("Fix the cause, then run %s to repeat the step.", retryAct(in))
		p.Nodes, p.Action = b.Restored, cmp.Or(b.Action, p.Action)
		if down := lists.Filter(b.Restored, func(id int32) bool { return silent(in, id) }); len(down) > 0 {
			now := describeNodes(in, down)
			p.Headline, p.Cause = now.Headline, humanize.Sentences(now.Cause, "An earlier change had failed, and migrator had undone it.")
			p.then = []Remedy{p.remedy()}
			p.Nodes, p.Action, p.Command = down, now.Action, now.Command
		}
		return p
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
		p = p.afterDownNodes(in, step)
	}
	if gate := cmp.Or(b.Gate, b.Awaited.Gate); gate != "" && !b.Awaited.Unknown {
		return p.aboutGate(in, gate)
	}
	return p
}

// failedInBatch returns the nodes whose actions failed, or else the entire batch.
func failedInBatch(in *Input, step plan.Step) []int32 {
	failed := lists.Filter(step.Actions, func(a plan.Action) bool {
		result := in.State.Run.Actions[a.ID]
		return result.HasFailed() || result.Unclean || slices.Contains(in.State.Blocked.Exited, a.ID)
	})
	if ids := nodesOfActions(failed); len(ids) > 0 {
		return ids
	}
	return step.Batch
}

// independentOfBlock reports whether an outage has a cause other than the blocked step, so that
// following the block's advice would not end it.
func independentOfBlock(in *Input, p Problem) bool {
	step, _ := in.State.OpenStep()
	b, nodes := in.State.Blocked, awaitedNodes(in, p)
	outsideBatch := len(lists.Without(nodes, step.Batch)) > 0
	switch p.ID {
	case QuorumUnavailable, BrokersUnavailable, PartitionsOffline, UnderMinISR:
		return outsideBatch || len(nodes) == 0 && b.TimedOut
	case CanaryCannotWrite:
		unrelated := len(step.Batch) == 0 || p.Since.After(b.At)
		return outsideBatch || len(nodes) == 0 && unrelated
	case SafetyAlarm: // the step may have left a node down
		ofStep := anyGate(p.Gates, gates.FailsWithNode) || slices.Contains(p.Gates, b.Gate)
		return !ofStep && (len(p.Gates) > 0 || in.Located.Emergency == "")
	default:
		return p.kind.traits.has(outlivesStep)
	}
}

// currentBlock restates the problem that has caused the block, if one was found.
func currentBlock(in *Input, found []Problem) Problem {
	b := in.State.Blocked
	// A broker that died also fails the gate inventory, which is no fault of migrations.yaml.
	p, ok := lists.Find(found, func(c Problem) bool {
		failsItsGate := c.rank <= urgent && slices.Contains(c.Gates, b.Gate)
		return c.holds() && (b.TimedOut || failsItsGate)
	})
	if !ok {
		p = recordedBlock(in)
		p.Manual = cmp.Or(gateSection(cmp.Or(b.Gate, b.Awaited.Gate)), textIf(len(b.Exited)+len(b.Restored) > 0, exitedSection))
		return p
	}
	p.Manual, p.traits = cmp.Or(p.kind.manual, gateSection(string(p.ID))), p.kind.traits&quotesLog
	if p.Explains, p.Severity, p.Raised, p.causeID = []ConditionID{p.ID}, SeverityNone, false, ""; b.TimedOut {
		p.Cause = strings.TrimSuffix(p.Cause, ".") + "; the step timed out after " + formatDuration(in.StepTimeout)
		if !b.Automatic() {
			p = p.finally("Then run `" + retryAct(in).CLI + "`.")
		}
	}
	return p
}

func (in *Input) runsWithoutConfigs(id int32) bool {
	return orZero(in.Snapshot.Running[id]) && orZero(in.Snapshot.Lines[id]).Dropped != ""
}

func finalizeCanBeReverted(in *Input) bool { return in.State.Finalizing() && revertOf(*in).Possible }

func nodesOfActions(actions []plan.Action) []int32 {
	onNodes := lists.Filter(actions, func(a plan.Action) bool { return a.Node != nil })
	return slices.Compact(slices.Sorted(slices.Values(lists.Map(onNodes, func(a plan.Action) int32 { return *a.Node }))))
}

// afterDownNodes puts the state of the nodes before an action that has failed ahead of their start.
func (p Problem) afterDownNodes(in *Input, step plan.Step) Problem {
	nodesWith := func(kind plan.ActionKind, matches func(record.ActionState) bool) []int32 {
		return nodesOfActions(lists.Filter(step.Actions, func(a plan.Action) bool {
			return a.Kind == kind && matches(in.State.Run.Actions[a.ID])
		}))
	}
	started := nodesWith(plan.Start, func(a record.ActionState) bool { return !a.Begun.IsZero() })
	mayHang := nodesWith(plan.Stop, func(a record.ActionState) bool { return a.Status == record.Failed })
	down := lists.Without(p.revives, lists.Without(mayHang, shutDown(in, mayHang)))
	if len(down) == 0 || len(started) > 0 {
		return p
	}
	failure := p.Headline
	if len(nodesWith(plan.Stop, record.ActionState.HasFailed)) > 0 { // "did not stop" would be false
		failure = "The process has exited, and the step has failed."
	}
	p.Headline, p.Cause = nodesAre(in, down)+" down.", humanize.Sentences(uncapitalize(failure), humanize.Capitalize(p.Cause))
	return p
}
