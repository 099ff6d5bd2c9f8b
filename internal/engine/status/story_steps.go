package status

import (
	"fmt"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// restartDetail is how far the restart of a batch has come.
func restartDetail(in Input, step plan.Step) string {
	if len(stillStopping(in, step)) > 0 {
		return "controlled shutdown is in progress"
	}
	if left := in.Decision.WarmUp; left > 0 {
		return "the batch is in the ISR, and warms up for another " + formatDuration(left) + " before it gets its leaders back"
	}
	if text := loadingLogs(&in); text != "" {
		return text
	}
	if c := in.lagging(); c.ID != "" && len(in.Busy) == 0 {
		return "replicas are rejoining the ISR (" + c.Cause + ")"
	}
	if overrides(&in, gates.ProtectsWrites) {
		return "an operator has overridden the ISR gate, so the accepted partitions may be offline or reject writes until this restart ends"
	}
	if last := in.State.Run.LastLoad(step.Mode); last.Why != "" {
		return fmt.Sprintf("the batch size is limited to %d, because %s", last.Limit, last.Why)
	}
	return ""
}

// stillStopping are the nodes whose stop has begun, and whose exit has not been seen.
func stillStopping(in Input, step plan.Step) []int32 {
	ids := nodesOfActions(lists.Filter(step.Actions, func(a plan.Action) bool {
		return a.Kind == plan.Stop && in.State.Run.Actions[a.ID].AwaitsOutcome()
	}))
	return lists.Without(ids, shutDown(&in, ids))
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
	if in.State.RequestedRevert() != "" {
		after += ", to offer the revert"
	}
	out.Headline, out.Why, out.Act = "Pausing after "+after+".", out.Headline, nil
	return out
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
	out.Headline, out.Why = fmt.Sprintf("Reverted to %s at %s.", to, formatClock(in.State.RevertedAt)), "the revert is complete"
	out.ToDo = "Review and approve the next plan only if you want to migrate again."
	return out
}

// shutDown also asks the server log, because systemd calls a unit inactive as soon as its stop begins.
func shutDown(in *Input, ids []int32) []int32 {
	return lists.Filter(exited(in, ids), func(id int32) bool { return orZero(in.Snapshot.Lines[id]).ShutDown })
}
