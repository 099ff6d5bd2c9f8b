package gates

import (
	"cmp"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

// batchSpecificGates are the pre-restart gates whose result depends on the batch. Any other gate
// that does not pass blocks every batch.
var batchSpecificGates = []string{BatchFile, ISRFull, ISRWithout, QuorumHeadroom, SettingsKnown}

// OfBatch reports whether the gate's result depends on the batch, so that another batch may pass
// it.
func OfBatch(gate string) bool { return slices.Contains(batchSpecificGates, gate) }

// BlockedOnlyByBatch reports whether a gate set fails only on batch-specific gates, so that another
// batch may restart in the meantime. An unknown result is not enough, because it may resolve soon.
func (j Judgement) BlockedOnlyByBatch(set string) bool {
	fails := false
	for _, v := range j.Verdicts {
		if v.Result == Pass || !slices.Contains(v.Sets, set) {
			continue
		}
		if v.Gate == OwnCommand && v.Result == Unknown {
			continue // the command is running for the candidate batch
		}
		if !OfBatch(v.Gate) {
			return false
		}
		fails = fails || v.Result == Fail
	}
	return fails
}

// Trial evaluates the pre-restart gates of many batches against one view. To handle a thousand
// batches per poll, it indexes partitions by broker and evaluates cluster-wide gates only for a
// batch that passes the others.
type Trial struct {
	view   View
	nodes  map[int32]cluster.Node
	shared round
}

// Try starts a Trial from a view whose memory already includes its snapshot. It drops overrides of
// the ISR gates: the operator granted them for the waiting batch, so they must not let another
// batch go first.
func Try(v View) *Trial {
	t := &Trial{view: v, nodes: map[int32]cluster.Node{}}
	t.view.Accepted = slices.DeleteFunc(slices.Clone(v.Accepted), func(a Acceptance) bool { return a.Gate == ISRFull || a.Gate == ISRWithout })
	for _, n := range v.Settings.Inventory.Nodes() {
		t.nodes[n.ID] = n
	}
	if all, ok := (&look{v: &t.view, round: &t.shared}).partitions(); ok {
		t.shared.byBroker = indexByBroker(all)
	}
	return t
}

// FirstUnmet returns a gate that the batch does not pass, or "" if it passes all. It returns
// SettingsKnown, and then OwnCommand, only if all other gates pass.
func (t *Trial) FirstUnmet(s Step, gates []string) string {
	t.view.Step = &s
	t.shared.hosted, t.shared.batch = nil, nil
	for _, id := range s.Batch {
		if n, ok := t.nodes[id]; ok {
			t.shared.batch = append(t.shared.batch, n)
		}
	}
	for _, gate := range slices.SortedStableFunc(slices.Values(gates), func(a, b string) int { return cmp.Compare(evaluationOrder(a), evaluationOrder(b)) }) {
		if judgeOne(&t.view, gate, &t.shared).Result != Pass {
			return gate
		}
	}
	return ""
}

// evaluationOrder ranks first the gates that reject the most batches at the lowest cost.
func evaluationOrder(gate string) int {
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

// indexByBroker maps each broker to the indexes of the partitions that have a replica on it.
func indexByBroker(all []facts.Partition) map[int32][]int32 {
	out := map[int32][]int32{}
	for i := range all {
		for _, id := range all[i].Replicas {
			out[id] = append(out[id], int32(i))
		}
	}
	return out
}
