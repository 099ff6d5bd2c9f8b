package status

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// offeringRestart completes an action that asks for the restart of a node.
func (p Problem) offeringRestart(in *Input, id int32) Problem {
	s := in.State
	p.disrupts = true
	planned := s.Restarting() && s.Blocked == nil && slices.ContainsFunc(s.Run.Plan.Steps, func(step plan.Step) bool { return s.Pending(step) && step.Stops(id) })
	switch why := phases.WhyNotRestart(s, in.Situation, len(in.Busy) > 0); {
	case planned:
		p.Action = "No action is needed: the running plan restarts " + nodeList(*in, []int32{id}) + "."
		p.Command, p.needsOperator, p.Transient = nil, false, true
	case why != "":
		p.Action = humanize.Sentences(p.Action, cmdline.For(in.Name, "migrator node restart").Code()+" is not available now: "+why+".")
	case len(harmlessEdits(in)) > 0 && !phases.MustFinish(s):
		p.Command, p.needsOperator = nodePlanAct(in, "accept", "Review the edit", ""), true
		p.Action = humanize.Sentences(p.Action, "First undo the edits of the properties files, or accept them with `"+p.Command.CLI+"`. The status then offers the restart.")
	default:
		p.Command, p.needsOperator = nodePlanAct(in, "restart", "Review the restart", fmt.Sprint(id)), true
		p.Action = humanize.Sentences(p.Action, "To restart it with the usual gates, run `"+p.Command.CLI+"`.")
	}
	return p
}

// awaitingFlag returns the controllers that the running restart has yet to enable migration on. The
// gate flag-guard passes to admit that plan, but the risk lasts until they have restarted.
func awaitingFlag(in *Input) []int32 {
	if !in.State.Restarting() || in.Snapshot.Ended() || failing(in, gates.FlagGuard) {
		return nil
	}
	return gates.FlagOnlyInFile(in.Snapshot, in.Inventory.Controllers)
}

func describeAwaitingFlag(in *Input) Problem {
	p := Problem{Nodes: awaitingFlag(in), Headline: faultOf(gates.FlagGuard), Cause: "if it becomes active before the running plan has restarted it, it finalizes the migration permanently",
		Action: "Do not restart or fail over any other controller. If the plan is waiting, " + cmdline.For(in.Name, "migrator status --all").Code() + " shows why."}
	if in.State.Paused {
		p.Action = "Do not restart or fail over any other controller. Run " + cmdline.For(in.Name, "migrator resume").Code() + "."
	}
	return p
}

// OfferedRestart returns the node whose restart is the next action, if there is one.
func (s Status) OfferedRestart() (id int32, ok bool) {
	for _, a := range s.Commands() {
		if node, err := strconv.ParseInt(a.Node, 10, 32); a.Verb == plan.NodeRestart && err == nil {
			return int32(node), true
		}
	}
	return 0, false
}

// offeringResync offers the failover that repairs the differences, if it is safe.
func (p Problem) offeringResync(in *Input) (_ Problem, offered bool) {
	if writing, _ := dualWriting(in); !writing || !in.Monitor.resync.Repairs || !mayFailOver(in) {
		return p, false
	}
	leader, _ := in.leader.Get()
	p.Action = strings.TrimSpace(p.Action + fmt.Sprintf(" Restart controller %d: the next active controller writes the missing changes to ZooKeeper.", leader.ID))
	return p.offeringRestart(in, leader.ID), true
}

// staleQuotas is no outage: no metadata is at risk, and a revert repairs it too.
func staleQuotas(in *Input, _ []Problem) []Problem {
	quotas := in.Monitor.resync.StaleQuotas
	if len(quotas) == 0 || in.State.Restarting() || in.State.Finalizing() || in.reverts() {
		return nil
	}
	p := Problem{Headline: "Kafka has not removed a quota from ZooKeeper.", Gates: gates.StaleQuota.Gates(), rank: urgent,
		Cause: humanize.Sentences("Kafka 3.9 fails to write the removal of the last quota of a client ID or IP address: "+humanize.Sample([]string{truncateReason(quotas[0])}, len(quotas)),
			"Only brokers in a ZooKeeper mode still enforce it, and a revert is safe.")}
	p, offered := p.offeringResync(in)
	if !offered {
		return nil
	}
	onTime := in.State.Run != nil && !in.held && !failing(in, gates.Parity) && len(slowRestart(in)) == 0
	if onTime || in.State.UnusedApproval().Plan != "" {
		p.rank, p.needsOperator, p.Transient, p.Command = background, false, true, nil
		p.Action = "No action is needed yet. migrator offers the repair after the approved plan, if it is still needed."
	}
	return []Problem{p}
}

func findDiscarded(in *Input) reading { return when(len(in.Monitor.discarded) > 0).duringDualWrite(in) }

func describeDiscarded(in *Input, _ []subject) Problem {
	return Problem{rank: urgent, Headline: "A controller failover has discarded a change that only ZooKeeper had.",
		Cause:  "the difference was: " + humanize.Sample([]string{truncateReason(in.Monitor.discarded[0])}, len(in.Monitor.discarded)),
		Action: "If the change is wanted, repeat it through the brokers. Otherwise, this warning ends after an hour."}
}
