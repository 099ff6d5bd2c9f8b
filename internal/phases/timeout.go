package phases

import (
	"cmp"
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// timedOut blocks a step with the diagnosis and the remedy of the gate that held it.
func timedOut(s record.State, in Situation, step plan.Step) record.Blocked {
	set := gates.StepKey(step.ID, "done")
	held := notPassingWhole(in, set)
	b := record.Blocked{Step: step.ID, What: fmt.Sprintf("no progress for %s: %s", in.StepTimeout, held), TimedOut: true,
		Ends: ending(s, record.EndsWithGates)}
	b.ToDo = thenRetry(in, b, "fix the cause")
	v, _ := in.Judgement.Holding(set)
	if b.Awaited = v.Reason(); v.Result != gates.Fail {
		return blocking(b, "The step is stalled because the cluster state cannot be observed.", cmp.Or(b.Awaited.String(), held))
	}
	if v.ToDo != "" {
		retry := " Then run " + cmdline.For(in.Migration, "migrator retry").Code() + " to continue the step"
		if b.Automatic() {
			retry = ""
		}
		b.ToDo, b.Action = v.ToDo+retry, v.Action+retry
	}
	return blocking(b, v.Headline(), humanize.Sentences(fmt.Sprintf("%s (the step timed out after %s)", b.Awaited.Summary, in.StepTimeout), v.Impact))
}
