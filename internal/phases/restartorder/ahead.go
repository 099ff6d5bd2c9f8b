package restartorder

import (
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Ahead names a batch that overtakes the next one because its gates pass and the next one's do not.
// The zero value keeps the plan's order.
type Ahead struct {
	Step string
	// Why explains to users which batch waits, why, and which batch restarts instead, if any.
	Why string
	// Asks lists brokers that could go first once their effective configs are known.
	Asks []int32
	// Own is a batch that could go first once gates.command allows it.
	Own []int32
	// With lists the steps that are merged into the next step.
	With []string
}

// maxDescribedBatches limits the candidate batches whose configs are queried while a batch waits.
const maxDescribedBatches = 3

// GoesAhead finds the first batch that can restart while the next one waits. j is the result of
// evaluating v, and v must contain the memory from that evaluation.
func GoesAhead(s record.State, inv cluster.Inventory, v gates.View, j gates.Judgement) Ahead {
	if s.Run == nil || s.Run.Open != "" || s.Paused || s.Blocked != nil {
		return Ahead{} // no step is about to open
	}
	next := NextStep(s, v.Snapshot, inv, Ahead{})
	if len(next.Others) == 0 {
		return Ahead{}
	}
	set := gates.StepKey(next.Step.ID, "before")
	if !j.BlockedOnlyByBatch(set) {
		return Ahead{}
	}
	described, out := 0, Ahead{}
	trial, step := gates.Try(v), *v.Step
	step.Later = append(slices.Clone(step.Later), step.Batch...)
	for _, other := range next.Others {
		step.ID, step.Batch, step.Mode, step.Impact = other.ID, s.Left(other.Batch), other.Mode, other.Impact
		switch unmet := trial.FirstUnmet(step, other.Before); {
		case unmet == "":
			return Ahead{Step: other.ID, Why: describeBatch(inv, s.Left(next.Step.Batch), "waits", "wait") + ": " + firstFailure(j, set) + "; " + describeBatch(inv, step.Batch, "is restarted first", "are restarted first")}
		case unmet == gates.OwnCommand:
			out.Own = step.Batch
			return out
		case unmet == gates.SettingsKnown:
			out.Asks, described = append(out.Asks, step.Batch...), described+1
			if described == maxDescribedBatches {
				return out
			}
		case !gates.OfBatch(unmet):
			return out // this gate blocks every batch
		}
	}
	if described == 0 {
		out.Why = "no other batch can be restarted in the meantime"
	}
	return out
}

// alternatives returns the batches that may overtake left[0]. Until one batch of the rolling
// restart has succeeded, it excludes batches larger than left[0].
func alternatives(s record.State, left []*plan.Step) []*plan.Step {
	rolled := slices.ContainsFunc(s.Run.Plan.Steps, func(st plan.Step) bool {
		return st.Kind == plan.Roll && st.Mode == left[0].Mode && st.Rule == left[0].Rule && !s.Run.Done[st.ID].IsZero()
	})
	if rolled {
		return left[1:]
	}
	return slices.DeleteFunc(slices.Clone(left[1:]), func(st *plan.Step) bool { return len(st.Batch) > len(left[0].Batch) })
}

// maxNamedNodes limits the nodes of a batch that a status line lists.
const maxNamedNodes = 5

// describeBatch lists the nodes of a batch, followed by the singular or plural verb.
func describeBatch(inv cluster.Inventory, batch []int32, one, many string) string {
	n, _ := inv.Node(batch[0])
	switch more := len(batch) - maxNamedNodes; {
	case len(batch) == 1:
		return fmt.Sprintf("%s %d %s", n.Role, n.ID, one)
	case more > 0:
		return fmt.Sprintf("%ss %s and %d more %s", n.Role, humanize.Numbers(batch[:maxNamedNodes]), more, many)
	default:
		return fmt.Sprintf("%ss %s %s", n.Role, humanize.Numbers(batch), many)
	}
}

// maxEvidence bounds the evidence that a status line quotes.
const maxEvidence = 160

// firstFailure describes the first failing gate of a set and its first problem.
func firstFailure(j gates.Judgement, set string) string {
	i := slices.IndexFunc(j.Verdicts, func(v gates.Judged) bool { return v.Result == gates.Fail && slices.Contains(v.Sets, set) })
	return fmt.Sprintf("%s %s: %s", j.Verdicts[i].Gate, j.Verdicts[i].Result, sanitize.Truncate(j.Verdicts[i].Reason().Summary, maxEvidence))
}
