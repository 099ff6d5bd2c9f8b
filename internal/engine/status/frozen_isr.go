package status

import (
	"fmt"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// hasFrozenISR reports whether the partition's leader can no longer change its ISRs.
func hasFrozenISR(in *Input, p facts.Partition) bool {
	lines, _ := in.Snapshot.Lines[p.Leader].Get()
	return p.HasLeader && lines.FreezesISR()
}

// frozenISRRemedy returns what the operator must do if frozen ISRs hold the roll: override the
// gate that holds the next restart, or restart a leader that the plan cannot get to.
func frozenISRRemedy(in *Input) (button *Act, action string) {
	if len(unreachable(in, in.Inventory.Brokers)) > 0 {
		return nil, ""
	}
	if v, _ := in.Judgement.Verdict(gates.ISRWithout); v.Result == gates.Fail && v.FrozenISRs {
		button = overrideAct(in.Name, gates.ISRWithout)
		return button, "Override the gate " + gates.ISRWithout + "; waiting does not help: `" + button.CLI +
			"`. Expect an outage and its alert: from the next restart until the plan has restarted their leaders, these partitions reject writes or are offline."
	}
	for _, v := range in.Judgement.Verdicts {
		if v.Result == gates.Fail && len(v.FrozenLeaders) > 0 && matters(*in, v) {
			return nil, restartFrozenLeader(v.FrozenLeaders[0])
		}
	}
	return nil, ""
}

func restartFrozenLeader(id int32) string {
	return fmt.Sprintf("Restart broker %d with its current configuration; waiting does not help. "+
		"Partitions with no other in-sync replica are offline meanwhile, so first check that unclean.leader.election.enable is false.", id)
}

func overrideAct(migration, gate string) *Act {
	return act("accept", "Override", "migrator gate override "+migration+" --gate "+gate+" --reason REASON")
}
