package status

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// gateProblem words a failing verdict.
func gateProblem(in *Input, v gates.Verdict) Problem {
	p := Problem{Headline: v.Headline(), Cause: v.Reason().Summary, Action: v.Action}
	if v.Impact != "" {
		p.Cause = humanize.Sentences(sanitize.Brief(p.Cause, 2*maxWhyBytes), v.Impact)
	}
	if v.Profile().Remedy == gates.UpgradeClients && len(v.Subjects) > 0 {
		p.Command = overrideAct(in.Name, v.Gate)
	}
	p = p.aboutGate(in, v.Gate)
	if faults, id := loggedFaults(in); faults != "" && slices.Contains(p.Gates, gates.DualWrite) {
		p.Cause, p.Nodes = strings.TrimSuffix(p.Cause, ".")+faults, []int32{id}
		return p.running(findFault, logsAct(in, id))
	}
	if backlog, ok := catchingUp(in); ok && v.Lagging {
		return backlog
	}
	return p
}

// aboutGate adds the nodes and the command that belong to a failing gate.
func (p Problem) aboutGate(in *Input, gate string) Problem {
	p.Gates = []string{gate}
	info, _ := gates.Describe(gate)
	remedy := info.Profile.Remedy
	leader, hasLeader := in.leader.Get()
	holder, _ := in.Snapshot.Holder.Get()
	v, _ := in.Judgement.Verdict(gate)
	switch batch, ofBatch := p.aboutBatch(in, gate); {
	case ofBatch:
		p = batch
		if remedy == gates.CorrectOrOverride {
			p.Command = nil // the server log adds nothing to the gate's advice
			p.Action += " To override: `" + overrideAct(in.Name, gate).CLI + "`."
		}
	case remedy == gates.RestoreQuorum:
		if gate == gates.QuorumFormed && !in.leader.Known() {
			p.Headline, p.Cause = "The controller quorum has no leader.", "no controller has won an election; "+withoutQuorum(in)
		}
		p.Gates = info.Profile.Cause.Gates()
		return p.running(followQuorumAdvice, quorumAct(in))
	case remedy == gates.ReconcileStores || gate == gates.MetadataWrite && failing(in, gates.Parity):
		p.Gates = gates.Divergence.Gates()
		if len(in.State.Down) == 0 { // once a revert has stopped the controllers, only the gate's own advice applies
			p.Cause = sanitize.Brief(p.Cause, 2*maxWhyBytes/3) // the command lists them all
			return p.aboutDifferences(in)
		}
		p.Command = compareAct(in)
	case remedy == gates.AwaitClaim && hasLeader && holder.KRaft():
		p.Nodes, p.Gates = []int32{leader.ID}, info.Profile.Cause.Gates()
		p.Cause = fmt.Sprintf("dual write has stopped: controller %d was elected, but ZooKeeper still has the earlier claim of controller %d", leader.ID, holder.ID)
		return p.running("This takes a few seconds after an election. If it lasts, look for a migration fault with %s.", logsAct(in, leader.ID))
	case remedy == gates.FixControllerFault:
		p.Cause = strings.TrimSuffix(p.Cause, ".") + ". A fault can make a controller resign, so the active one may keep changing; " + withoutQuorum(in)
		if len(v.Nodes) > 0 {
			p.Nodes, p.Command = v.Nodes, logsAct(in, v.Nodes[0])
		}
	case remedy == gates.ReturnController && in.Judgement.Sync.State != gates.SyncStalled:
		if p.Command = revertAct(in, cluster.Initial); hasLeader {
			p.Nodes = []int32{leader.ID}
			p.Cause = humanize.Sentences(p.Cause, fmt.Sprintf("Controller %d leads the quorum, but has not taken over the brokers.", leader.ID))
		}
		if hasLeader && in.State.Phase.Index() <= cluster.Load.Index() { // a later revert begins with a roll
			p.Action = "Topic creation and leader elections have stopped, so do not stop any broker. Look for a migration fault with `" + logsAct(in, leader.ID).CLI +
				"`. Unless it shows a quick fix, run `" + p.Command.CLI + "`, which returns the controller role to a broker before it restarts any."
		}
	case remedy == gates.EnableMigration && in.State.Run == nil && in.State.Reached == cluster.Finalize:
		return p.running("Finalize has ended halfway, so do not restart or fail over any controller. Run %s, which first enables migration again.", revertAct(in, cluster.Load))
	case remedy == gates.RejoinBroker && len(v.Nodes) > 0:
		return p.joining(in, "Run %s, which rewrites that file as version 0.", "add", v.Nodes[0])
	case remedy == gates.UpgradeClients:
		return p.withOldClients(in)
	case remedy == gates.AcceptEdit:
		return p.aboutEdits(in)
	}
	if v.Result == gates.Fail && v.Restart != nil {
		p.Action = v.Action // a block has recorded earlier advice
		return p.offeringRestart(in, *v.Restart)
	}
	return p
}

// aboutBatch names the nodes of the open step, if the gate is about them.
func (p Problem) aboutBatch(in *Input, gate string) (_ Problem, ok bool) {
	info, _ := gates.Describe(gate)
	step, _ := in.State.OpenStep()
	if info.BatchFault == "" || len(step.Batch) == 0 {
		return p, false
	}
	p.Nodes, p.Command = step.Batch, logsAct(in, step.Batch[0])
	p.Headline = humanize.Capitalize(humanize.Plural(len(step.Batch), "", "at least one of ")+nodeList(*in, step.Batch)) + " " + info.BatchFault
	return p, true
}

const findFault = "Find the exception behind these faults with %s, and fix its cause."

// loggedFaults names a controller that has resigned repeatedly, which explains gates that
// only see the elections. It is empty if there is none.
func loggedFaults(in *Input) (text string, id int32) {
	leader, _ := in.leader.Get()
	for _, n := range in.Inventory.Controllers {
		if lines, _ := in.Snapshot.Lines[n.ID].Get(); lines.Faults > 1 && (text == "" || n.ID == leader.ID) {
			text, id = fmt.Sprintf("; %s has logged %d faults, most recently %q", n.Name(), lines.Faults, truncateReason(lines.Fault)), n.ID
		}
	}
	return text, id
}
