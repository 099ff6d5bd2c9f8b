package status

import (
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// hasFrozenISR reports whether the partition's leader has lost the thread that changes ISRs.
func hasFrozenISR(in *Input, p facts.Partition) bool {
	lines, _ := in.Snapshot.Lines[p.Leader].Get()
	return p.HasLeader && lines.FreezesISR()
}

// frozenISROverride returns the override that the roll needs if frozen ISRs alone hold the next
// restart, and its description. No order of restarts keeps those partitions available.
func frozenISROverride(in *Input) (override *Act, action string) {
	v, _ := in.Judgement.Verdict(gates.ISRWithout)
	if v.Result != gates.Fail || !v.FrozenISRs || len(unreachable(in, in.Inventory.Brokers)) > 0 {
		return nil, ""
	}
	override = overrideAct(in.Name, gates.ISRWithout)
	return override, "Override the gate " + gates.ISRWithout + "; waiting does not help: `" + override.CLI +
		"`. The partitions are unavailable until the plan has restarted their leaders."
}

func overrideAct(migration, gate string) *Act {
	return act("accept", "Override", "migrator advance "+migration+" --accept "+gate+" --reason REASON")
}
