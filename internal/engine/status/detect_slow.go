package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases"
	"migrator/internal/phases/plan"
)

// minSlowDuration is the minimum time before a step counts as slow. The initial estimates come from
// small clusters, and a large broker needs a minute.
const minSlowDuration = time.Minute

// stepTimes are zero unless the open step has an estimate.
func stepTimes(in *Input) (spent, usual time.Duration) {
	step, _ := in.State.OpenStep()
	if step.Kind == plan.Roll {
		step.Expected = cmp.Or(step.Expected, measuredRestart(in.State))
	}
	if step.Expected == nil {
		return 0, 0
	}
	expected := *step.Expected
	// The estimate can come from restarts into another mode, which read less from ZooKeeper. A faster
	// pace does not count, because it may be that of the controllers.
	if pace := medianRestartSeconds(in.State); step.Kind == plan.Roll && pace != nil {
		expected = max(expected, *pace)
	}
	return in.Now.Sub(phases.Latest(in.State.Run.OpenedAt, in.State.Run.ResumedAt)), Seconds(expected)
}

// stepIsSlow reports whether the open step has taken more than twice its expected time, without a known reason.
func stepIsSlow(in *Input) bool {
	spent, usual := stepTimes(in)
	explained := in.Decision.WarmUp > 0 || stillLoading(in) || delayedBySync(in)
	step, _ := in.State.OpenStep()
	judged := usual > 0 || step.Kind == plan.Roll && len(hungStops(in, step)) > 0
	return judged && spent > max(2*usual, minSlowDuration) && !explained
}

// hungStops leaves out a node that has exited while its stop has no outcome, as after a restart of the service.
func hungStops(in *Input, step plan.Step) []int32 {
	ids := stillStopping(*in, step)
	return lists.Without(ids, exited(in, ids))
}

func findSlowStep(in *Input) reading {
	step, _ := in.State.OpenStep()
	proceeds := in.State.Blocked == nil && !in.held
	manual := step.Untimed() || slices.ContainsFunc(step.Actions, func(a plan.Action) bool { return a.Manual }) || in.Asked != nil
	return when(!manual && !step.Kind.Soaks() && stepIsSlow(in)).while(proceeds)
}

// slowRestart includes a manual restart, which is shown but raises no alert.
func slowRestart(in *Input) []subject {
	step, stepping := activeStep(in)
	restarts := step.Kind == plan.Roll || step.Kind == plan.FlagBack
	return clusterIf(stepping && restarts && stepIsSlow(in))
}

func describeSlowStep(in *Input, _ []subject) Problem {
	step, _ := in.State.OpenStep()
	spent, usual := stepTimes(in)
	p := Problem{Nodes: step.Batch, Headline: "The step " + step.ID + " is taking longer than usual.",
		Cause: humanize.Sentences(fmt.Sprintf("it has run for %s; %s was expected", formatDuration(spent), formatDuration(usual)), repeating(in))}
	if len(slowRestart(in)) == 0 {
		return p.running("Check what it waits for: %s.", gatesAct(in))
	}
	p.Headline = fmt.Sprintf("%s taking longer than usual to restart: %s instead of %s.", nodesAre(in, step.Batch), formatDuration(spent), formatDuration(usual))
	p.Cause = waitingFor(*in)
	if ids := hungStops(in, step); len(ids) > 0 {
		p.Headline = fmt.Sprintf("%s %s not stopped after %s.", humanize.Capitalize(nodeList(*in, ids)), humanize.Plural(len(ids), "has", "have"), formatDuration(spent))
		p.Nodes, p.Cause, p.Gates, p.rank = ids, "the process has not been seen to exit since the stop command", step.Done, urgent
	} else if a, ok := pendingAction(in, step); ok {
		p.Cause = "the start is not complete, because the action “" + a.Kind.Title() + "” has not ended"
	}
	return p.running("Check the server log: %s.", logsAct(in, p.Nodes[0]))
}

// repeating is empty unless a request of the open step has failed.
func repeating(in *Input) string {
	try, failed := phases.RepeatedRequest(in.State)
	return textIf(failed, "migrator is repeating a request that has failed: "+truncateReason(try.Detail))
}
