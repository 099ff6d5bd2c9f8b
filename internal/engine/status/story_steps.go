package status

import (
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// expected says that the open step brings this cause about on purpose and is on time.
func expected(in Input, step plan.Step, c Cause) bool {
	switch step.Kind {
	case plan.Roll:
		_, _, slow := tooLong(in, step)
		others := slices.ContainsFunc(c.Nodes, func(id int32) bool { return !slices.Contains(step.Batch, id) })
		return c.ID == "lagging" && !slow && !others && !c.needsOperator
	case plan.DrillStep:
		quorum := []string{gates.QuorumFormed, gates.QuorumHeadroom}
		return slices.Contains(quorum, c.ID) && in.drillActing(step) && drillOnTime(in, step)
	default:
		return false
	}
}

// drillOnTime says that a controller may still be down because of the drill.
func drillOnTime(in Input, step plan.Step) bool {
	_, _, slow := tooLong(in, step)
	return !slow && in.Now.Sub(in.State.Run.OpenedAt) < 2*patience
}

// drillActing: before its first action, a drill waits for a quorum that is really short.
func (in Input) drillActing(step plan.Step) bool {
	return slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return !in.State.Run.Actions[a.ID].Begun.IsZero() })
}

// unexpected are the causes that the open step does not explain.
func unexpected(in Input, causes []Cause) []Cause {
	step, open := in.State.OpenStep()
	if !open || in.State.Blocked != nil {
		return causes
	}
	return slices.DeleteFunc(causes, func(c Cause) bool { return expected(in, step, c) })
}

// restartDetail is how far the restart of a batch has come.
func restartDetail(in Input, step plan.Step) string {
	if len(stillStopping(in, step)) > 0 {
		return "controlled shutdown is in progress"
	}
	if c := in.lagging; expected(in, step, c) {
		return "replicas are rejoining the ISR (" + c.Why + ")"
	}
	return ""
}

// stillStopping are the nodes whose stop has begun and not ended.
func stillStopping(in Input, step plan.Step) []int32 {
	var ids []int32
	for _, a := range step.Actions {
		if a.Kind == plan.Stop && a.Node != nil && in.State.Run.Actions[a.ID].Running {
			ids = append(ids, *a.Node)
		}
	}
	return ids
}

// pausing acknowledges a pause that waits for the open step.
func pausing(in Input, step plan.Step, out Story) Story {
	if !in.State.Paused || out.State != StoryWorking {
		return out
	}
	after := "the current step"
	if step.Kind == plan.Roll {
		after = nodeList(in, step.Batch)
	}
	if in.State.Section().SpansSteps() {
		after = "the steps that must not be interrupted"
	}
	out.Headline, out.Why, out.Act = "Pausing after "+after+".", out.Headline, nil
	return out
}

// outOfISR is the warning for a plan whose restarts would have to wait; empty if there is none.
func outOfISR(in Input) string {
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(in.behind)), func(id int32) bool { return !in.behind[id] || in.State.Lost[id] })
	if len(ids) == 0 {
		return ""
	}
	return nodeList(in, ids) + " " + humanize.Plural(len(ids), "is", "are") + " out of the ISR"
}

// afterRevert states a finished revert until the next plan is approved.
func afterRevert(in Input, out Story) Story {
	if in.State.RevertedAt.IsZero() {
		return out
	}
	to := "migration mode"
	if in.State.Phase == cluster.Initial {
		to = "ZooKeeper"
	}
	out.Headline, out.Why = fmt.Sprintf("Reverted to %s at %s.", to, clock(in.State.RevertedAt)), "the revert is complete. "+out.Headline
	out.ToDo = "No action is needed. To migrate again, review the plan, then approve it."
	return out
}
