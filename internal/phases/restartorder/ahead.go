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

// Ahead is a batch that goes before the one whose turn it is, since that one's
// gates do not pass and its own do. The zero Ahead leaves the plan's order.
type Ahead struct {
	Step string
	// Why tells people who waits for what, and who goes; or that nobody else can.
	Why string
	// Asks are brokers that could go first once it is known what they run with.
	Asks []int32
	// Own is a batch that could go first once the operator's own command says yes.
	Own []int32
	// With are the steps that join the one whose turn it is.
	With []string
}

// maxDescribedBatches bounds the batches whose brokers are asked for their settings meanwhile.
const maxDescribedBatches = 3

// GoesAhead looks for the first batch that can go while the next one waits. v is
// the view that j judged, with the memory that came of it.
func GoesAhead(s record.State, inv cluster.Inventory, v gates.View, j gates.Judgement) Ahead {
	if s.Run == nil || s.Run.Open != "" || s.Paused || s.Blocked != nil {
		return Ahead{} // nothing is opened
	}
	next := NextStep(s, v.Snapshot, inv, Ahead{})
	if len(next.Others) == 0 {
		return Ahead{}
	}
	set := gates.StepKey(next.Step.ID, "before")
	if !j.BlockedOnlyByBatch(set) {
		return Ahead{}
	}
	asked, out := 0, Ahead{}
	tryout, step := gates.Try(v), *v.Step
	step.Later = append(slices.Clone(step.Later), step.Batch...)
	for _, other := range next.Others {
		step.ID, step.Batch, step.Mode, step.Impact = other.ID, s.Left(other.Batch), other.Mode, other.Impact
		switch missed := tryout.FirstUnmet(step, other.Before); {
		case missed == "":
			return Ahead{Step: other.ID, Why: describeBatch(inv, s.Left(next.Step.Batch), "waits", "wait") + ": " + firstFailure(j, set) + "; " + describeBatch(inv, step.Batch, "is restarted first", "are restarted first")}
		case missed == gates.OwnCommand:
			out.Own = step.Batch
			return out
		case missed == gates.SettingsKnown:
			out.Asks, asked = append(out.Asks, step.Batch...), asked+1
			if asked == maxDescribedBatches {
				return out
			}
		case !gates.OfBatch(missed):
			return out // it keeps all of them
		}
	}
	if asked == 0 {
		out.Why = "no other batch can be restarted in the meantime"
	}
	return out
}

// alternatives are the batches that may go before the first of them. Before any batch of
// a roll has proven itself, no greater one goes than the plan begins with.
func alternatives(s record.State, left []*plan.Step) []*plan.Step {
	rolled := slices.ContainsFunc(s.Run.Plan.Steps, func(st plan.Step) bool {
		return st.Kind == plan.Roll && st.Mode == left[0].Mode && st.Rule == left[0].Rule && !s.Run.Done[st.ID].IsZero()
	})
	if rolled {
		return left[1:]
	}
	return slices.DeleteFunc(slices.Clone(left[1:]), func(st *plan.Step) bool { return len(st.Batch) > len(left[0].Batch) })
}

// maxNamedNodes is how many nodes of a batch stand in one line.
const maxNamedNodes = 5

// describeBatch names the nodes of a batch with what they do.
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

// firstFailure is the first gate of a set that fails, with the first of what it found.
func firstFailure(j gates.Judgement, set string) string {
	i := slices.IndexFunc(j.Verdicts, func(v gates.Judged) bool { return v.Result == gates.Fail && slices.Contains(v.Sets, set) })
	return fmt.Sprintf("%s %s: %s", j.Verdicts[i].Gate, j.Verdicts[i].Result, sanitize.Truncate(j.Verdicts[i].Reason().Summary, maxEvidence))
}
