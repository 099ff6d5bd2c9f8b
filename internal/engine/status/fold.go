package status

import (
	"cmp"
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// fold moves each problem into the effects of a higher-ranked one that explains it. It also keeps
// an outage, which describes the impact on clients. The result begins with the worst harm.
func fold(in *Input, ranked, quiet []Problem) []Problem {
	out := []Problem{}
	for _, p := range ranked {
		i := slices.IndexFunc(out, func(cause Problem) bool { return explains(in, cause, p) })
		if i < 0 {
			out = append(out, p)
			continue
		}
		restated := slices.Contains(out[i].Explains, p.ID)
		if out[i] = out[i].explaining(p); p.rank == outage && p.ID != SafetyAlarm && !restated {
			out = append(out, p)
		}
	}
	out = append(out, quiet...)
	slices.SortStableFunc(out, func(a, b Problem) int { return cmp.Compare(b.harm, a.harm) })
	for i := range out {
		out[i].Harm = harmNames[out[i].harm]
	}
	return out
}

func (p Problem) explaining(effect Problem) Problem {
	if p.Recovering || !effect.Recovering {
		p.Severity = p.Severity.or(effect.Severity)
	}
	p.harm, p.Effects = max(p.harm, effect.harm), append(slices.Clip(p.Effects), effect)
	p.Explains = slices.Concat(p.Explains, lists.Without([]ConditionID{effect.ID}, p.Explains))
	p.Gates = slices.Concat(p.Gates, lists.Without(effect.Gates, p.Gates))
	return p
}

// explains reports whether effect, which ranks lower, follows from cause.
func explains(in *Input, cause, effect Problem) bool {
	switch {
	case slices.Contains(cause.Explains, effect.ID):
		return true
	case effect.Recovering:
		overshadowed := cause.rank == outage || effect.rank == background
		return cause.Recovering || overshadowed || sameGate(in, cause, effect)
	case cause.ID == StepBlocked && effect.rank == outage && !cause.ofEdits:
		return !independentOfBlock(in, effect)
	case effect.kind.follows == nil:
		return whileWaiting(in, cause, effect)
	default:
		return slices.ContainsFunc(effect.kind.follows, func(follows relation) bool { return follows(in, cause, effect) })
	}
}

// sameNodes is false for an edit, which takes effect only at the next start.
func sameNodes(in *Input, cause, effect Problem) bool {
	return len(effect.Nodes) > 0 && len(lists.Without(awaitedNodes(in, effect), cause.Nodes)) == 0 && !cause.ofEdits
}

func sameGate(_ *Input, cause, effect Problem) bool {
	return len(lists.Without(effect.Gates, cause.Gates)) < len(effect.Gates)
}

// whileWaiting is the default: a problem that only holds the migration adds nothing to one with its gate.
func whileWaiting(in *Input, cause, effect Problem) bool {
	return effect.rank == holding && (cause.Recovering || sameGate(in, cause, effect))
}

func anyProblem(_ *Input, cause, _ Problem) bool { return cause.rank < background }

func clientHarm(_ *Input, cause, _ Problem) bool {
	return cause.harm > gates.NoHarm && cause.harm < gates.DataLoss
}

// withoutController explains partitions without a leader or an ISR, unless a broker is down too.
func withoutController(in *Input, cause, _ Problem) bool {
	down := func(n cluster.Node) bool { return watched(in, n) && silent(in, n.ID) }
	return cause.ownHarm == gates.NoController && !slices.ContainsFunc(in.Inventory.Brokers, down)
}

func hidesFacts(_ *Input, cause, _ Problem) bool { return cause.rank == outage || cause.holds() }

// holds reports a problem that keeps gates from passing. An edit changes nothing in the running cluster.
func (p Problem) holds() bool { return p.causeID != "" && p.ID != FileEdited }

// failedNode explains a block by the nodes that are down.
func failedNode(in *Input, cause, effect Problem) bool {
	exitIsPartOfOutage := cause.ID == BrokersUnavailable && len(in.State.Blocked.Exited) == 1
	ofNode := gates.ProfileOf(in.State.Blocked.Gate).Has(gates.FailsWithNode) || exitIsPartOfOutage
	return ofNode && !effect.ofEdits && sameNodes(in, cause, effect)
}

// awaitedNodes are those whose repair ends a problem. An offline partition names all its replicas,
// although it waits only for those that are down.
func awaitedNodes(in *Input, p Problem) []int32 {
	if down := unreachable(in, in.Inventory.Brokers); p.ID == PartitionsOffline && len(down) > 0 {
		return down
	}
	return p.Nodes
}
