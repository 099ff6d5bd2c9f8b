package status

import (
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

const frozenISRLine = "alter-partition-channel-manager]: Error due to"

// hasFrozenISR reports whether the partition's leader can no longer change its ISRs.
func hasFrozenISR(in *Input, p facts.Partition) bool {
	return p.HasLeader && orZero(in.Snapshot.Lines[p.Leader]).FreezesISR()
}

// withFrozenISRRemedy sets what the operator must do if frozen ISRs hold the roll: override the
// gate that holds the next restart, or restart a leader that the plan cannot get to.
func (p Problem) withFrozenISRRemedy(in *Input) (_ Problem, ok bool) {
	if len(unreachable(in, in.Inventory.Brokers)) > 0 {
		return p, false
	}
	if v, _ := in.Judgement.Failing(gates.ProtectsWrites); v.FrozenISRs {
		p.needsOperator, p.Transient = true, false
		return p.running("Override the gate "+v.Gate+"; waiting does not help: %s. First check that unclean.leader.election.enable is false. "+
			"Expect an outage and its alert: from the next restart until the plan has restarted their leaders, these partitions reject writes or are offline.", overrideAct(in.Name, v.Gate)), true
	}
	if v, ok := lists.Find(in.verdicts(gates.Fail), func(v gates.Judged) bool { return len(v.FrozenLeaders) > 0 }); ok {
		return p.restartingFrozenLeader(in, v.FrozenLeaders[0]), true
	}
	return p, false
}

func (p Problem) restartingFrozenLeader(in *Input, id int32) Problem {
	p.needsOperator, p.Transient, p.Command = true, false, nil
	p.Action = fmt.Sprintf("Restart broker %d with its current configuration; waiting does not help.", id)
	if p = p.offeringRestart(in, id); p.needsOperator && p.Command == nil { // no gate guards a manual restart
		p.Action += " Partitions with no other in-sync replica are offline during a manual restart, so first check that unclean.leader.election.enable is false."
	}
	return p
}

// suspectingUnreadLeaders puts the operator's own check for a frozen ISR first, because only a leader's log shows one.
func (p Problem) suspectingUnreadLeaders(in *Input) Problem {
	if unread := in.underReplicated().unread; len(unread) > 0 {
		p.Command = nil // it shows the replica's log, which is now the second step
		p.Action = fmt.Sprintf("Search the server log of %s for `%s`; migrator cannot read it. "+
			"A leader that has logged this since its start cannot change its ISRs: check that unclean.leader.election.enable is false, "+
			"and restart it with its current configuration. Otherwise, %s", nodeList(*in, unread), frozenISRLine, uncapitalize(p.Action))
	}
	return p
}

func overrideAct(migration, gate string) *Act {
	a := act("accept", "Override", cmdline.For(migration, "migrator gate override --gate %v --reason REASON", gate))
	a.Gate = gate
	return a
}
