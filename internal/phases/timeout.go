package phases

import (
	"fmt"
	"slices"

	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// timedOut blocks a step with the diagnosis and the remedy of the gate that held it.
func timedOut(in Situation, step plan.Step) record.Blocked {
	set := gates.StepKey(step.ID, "done")
	held := notPassingWhole(in, set)
	b := record.Blocked{Step: step.ID, What: fmt.Sprintf("%s%s: %s", record.TimeoutPrefix, in.StepTimeout, held),
		ToDo: "fix the cause, then run `migrator retry` to continue the step"}
	v, known := failingGate(in, set)
	if !known {
		return blocking(b, "The step is stalled because the cluster state cannot be observed.", gates.Explain(held))
	}
	if v.ToDo != "" {
		b.ToDo = v.ToDo + " Then run `migrator retry` to continue the step"
	}
	return blocking(b, fault(v.Gate), fmt.Sprintf("%s (the step timed out after %s)", v.Plain(), in.StepTimeout))
}

// failingGate prefers a gate whose failure explains others.
func failingGate(in Situation, set string) (gates.Judged, bool) {
	if cause, ok := in.Judgement.Cause(set); ok {
		return cause, true
	}
	for _, v := range in.Judgement.Verdicts {
		if v.Result == gates.Fail && slices.Contains(v.Sets, set) {
			return v, true
		}
	}
	return gates.Judged{}, false
}
