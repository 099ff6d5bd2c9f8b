package gates

import (
	"cmp"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// ofBatch are the gates before a batch that may read otherwise for another one.
// What else does not pass keeps every batch waiting.
var ofBatch = []string{BatchFile, ISRFull, ISRWithout, QuorumHeadroom, SettingsKnown}

// OfBatch says that another batch may pass the gate that this one does not.
func OfBatch(gate string) bool { return slices.Contains(ofBatch, gate) }

// BlockedOnlyByBatch says that a set fails for what its own batch would do, so that another
// batch may go meanwhile. What is merely unknown may be known in a moment.
func (j Judgement) BlockedOnlyByBatch(set string) bool {
	fails := false
	for _, v := range j.Verdicts {
		if v.Result == Pass || !slices.Contains(v.Sets, set) {
			continue
		}
		if v.Gate == OwnCommand && v.Result == Unknown {
			continue // it is being asked about the batch that could go
		}
		if !OfBatch(v.Gate) {
			return false
		}
		fails = fails || v.Result == Fail
	}
	return fails
}

// Trial asks the gates before one batch after another over the same view. A
// thousand batches can be asked in one round: partitions are found by broker, and
// what is the same for all of them is asked only of a batch that passes the rest.
type Trial struct {
	view   View
	nodes  map[int32]cluster.Node
	shared round
}

// Try begins with a view whose memory has seen its snapshot. What a person accepted
// of an ISR was said of the batch that waited for it: it lets no other one go first.
func Try(v View) *Trial {
	t := &Trial{view: v, nodes: map[int32]cluster.Node{}}
	t.view.Accepted = slices.DeleteFunc(slices.Clone(v.Accepted), func(a Acceptance) bool { return a.Gate == ISRFull || a.Gate == ISRWithout })
	for _, n := range v.Settings.Inventory.Nodes() {
		t.nodes[n.ID] = n
	}
	if all, ok := (&look{v: &t.view, round: &t.shared}).partitions(); ok {
		t.shared.byBroker = byBroker(all)
	}
	return t
}

// FirstUnmet names a gate that the batch does not pass; empty when it passes all.
// SettingsKnown, and the operator's own command after it, are named only when nothing
// else is missing.
func (t *Trial) FirstUnmet(s Step, gates []string) string {
	t.view.Step = &s
	t.shared.hosted, t.shared.batch = nil, nil
	for _, id := range s.Batch {
		if n, ok := t.nodes[id]; ok {
			t.shared.batch = append(t.shared.batch, n)
		}
	}
	for _, gate := range slices.SortedStableFunc(slices.Values(gates), func(a, b string) int { return cmp.Compare(turn(a), turn(b)) }) {
		if judgeOne(&t.view, gate, &t.shared).Result != Pass {
			return gate
		}
	}
	return ""
}

// turn is when a gate is asked: first what sorts most batches out for the least work.
func turn(gate string) int {
	switch {
	case gate == ISRFull:
		return 0
	case gate == SettingsKnown:
		return 3
	case gate == OwnCommand:
		return 4
	case OfBatch(gate):
		return 1
	default:
		return 2
	}
}

// byBroker are the places of the partitions that have a replica on each broker.
func byBroker(all []facts.Partition) map[int32][]int32 {
	out := map[int32][]int32{}
	for i := range all {
		for _, id := range all[i].Replicas {
			out[id] = append(out[id], int32(i))
		}
	}
	return out
}
