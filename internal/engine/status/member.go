package status

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

func nodeAct(in *Input, verb string, id int32) *Act {
	return act("copy", "Review the plan", cmdline.For(in.Name, "migrator node %v --node %v", verb, id))
}

// nodePlanAct offers a node command that the dashboard can run too. node is empty if it takes none.
func nodePlanAct(in *Input, kind, label, node string) *Act {
	command := cmdline.For(in.Name, "migrator node %v", kind)
	if node != "" {
		command = command.With("--node %v", node)
	}
	a := act("node-"+kind, label, command)
	a.Node = node
	return a
}

// absentBrokers returns reminders about the listed brokers that are not part of the cluster.
func absentBrokers(in *Input) (out []string) {
	for _, n := range in.Inventory.Lost {
		switch why := in.State.Nodes[n.ID].Absent; {
		case in.State.Member() != nil || len(out) == namedAtOnce:
		case why == record.NotAdded && phases.ManagesMembers(in.State):
			out = append(out, fmt.Sprintf("Broker %d is listed, but has not been added. %s", n.ID, Problem{}.joining(in, "Run %s.", "add", n.ID).Action))
		case why == record.Removed:
			out = append(out, fmt.Sprintf("Broker %d was removed: delete it from migrations.yaml, and reload the service. To use it again, %s", n.ID,
				uncapitalize(Problem{}.joining(in, "Run %s.", "add", n.ID).Action)))
		}
	}
	return out
}

// unlistedCanWait reports that nodes outside migrations.yaml only block the plan, and endanger
// nothing. A broker can join later, unless the cluster is about to lose ZooKeeper or its quorum.
func unlistedCanWait(in *Input) bool {
	leaving := in.State.Phase == cluster.Finalize || in.State.Finalizing() || in.reverts()
	return !leaving && !slices.ContainsFunc(in.Located.Unlisted, func(n cluster.Node) bool { return n.Role == cluster.Controller })
}

func (in *Input) reverts() bool { return in.State.Runs(plan.RevertRole) }

// restoresInRevert reports that a revert is suspended while a node gets its previous state back.
func (in *Input) restoresInRevert() bool {
	return in.State.Restoring() && in.State.Suspended.Run.Plan.Revert
}

// pendingPhase is the phase whose plan continues, or is offered, after a plan for one broker.
func pendingPhase(s record.State) cluster.Phase {
	if s.Suspended != nil && s.Suspended.Run != nil {
		return s.Suspended.Run.Plan.Phase
	}
	if next, ok := catalog.Next(s.Phase); ok && s.Did(string(s.Phase)) {
		return next
	}
	return s.Phase
}

// expectedWhileJoining reports that a gate fails only until a running plan has brought its broker back.
func expectedWhileJoining(in *Input, v gates.Judged) bool {
	m := in.State.Member()
	if m == nil || in.State.Run.Plan.Of == plan.NodeRemove {
		return false
	}
	running, known := in.Snapshot.Running[m.Node].Get()
	justCrashed := known && !running && in.Now.Sub(phases.Latest(v.Since, in.State.Run.Approved)) <= minSlowDuration
	return v.Profile().Has(gates.RepairedByJoin) || v.Profile().Has(gates.AwaitsSessionExpiry) && justCrashed
}

// emptied reports that a broker is down, and has lost a meta.properties or its properties file.
func emptied(in *Input, id int32) bool {
	if !phases.ManagesMembers(in.State) || in.State.Nodes[id].File == "" {
		return false
	}
	running, known := in.Snapshot.Running[id].Get()
	file, read := in.Snapshot.Files[id].Get()
	noMeta, _ := gates.Emptied(in.Snapshot, id)
	noFile := known && !running && read && !file.Exists
	return noFile || noMeta && !editHidesData(in, id)
}

// joining asks for a node command, or for the manual procedure if that command would reject the broker.
func (p Problem) joining(in *Input, format, verb string, id int32) Problem {
	if n, _ := in.Config.Node(id); !planner.CanJoin(n) {
		p.Action, p.Command = joinManually(id), nil
		return p
	}
	return p.running(format, nodeAct(in, verb, id))
}

func joinManually(id int32) string {
	return fmt.Sprintf("Give broker %d a properties file in the mode of the other brokers, and version 0 of meta.properties. Start it only when each of its partitions has another leader.", id)
}

func (p Problem) askingForReplacement(in *Input, id int32) Problem {
	checkVolumes := fmt.Sprintf("Check that the volumes of broker %d are mounted.", id)
	p.Cause = "it is down, and its meta.properties or its properties file is missing"
	if noMeta, _ := gates.Emptied(in.Snapshot, id); noMeta && gates.OnlyBrokerDown(in.Snapshot, in.Inventory) {
		p.Action, p.Command = gates.OnlyReplicaAction(id), nil
		return p
	}
	if in.reverts() { // the node commands are rejected
		if p.Action = checkVolumes + " If a disk was replaced, " + uncapitalize(joinManually(id)); gates.MayLead(in.Snapshot, id) {
			p.Action = checkVolumes + " " + gates.EmptyDiskAction(in.Snapshot, id)
		}
		return p
	}
	return p.joining(in, checkVolumes+" If a disk was replaced, do not start or format the broker: run %s.", "replace", id)
}

// emptiedBroker leads the problems that it causes, because their usual remedy, a start, can lose records.
func emptiedBroker(in *Input, found []Problem) []Problem {
	reverting := in.reverts() // a revert starts a broker that cannot become a leader
	i := slices.IndexFunc(in.Inventory.Brokers, func(n cluster.Node) bool {
		return emptied(in, n.ID) && (!reverting || gates.MayLead(in.Snapshot, n.ID))
	})
	held := i < 0 // no disk is known to be empty, but the start guard may have blocked the step
	if held {
		i = slices.IndexFunc(in.Inventory.Brokers, func(n cluster.Node) bool { return phases.HoldsStart(in.State, in.Snapshot, n.ID) })
	}
	gate, _ := in.Judgement.Verdict(gates.NotInISR)
	if i < 0 || in.State.Member() != nil && gate.Result != gates.Fail {
		return nil
	}
	n := in.Inventory.Brokers[i]
	p := Problem{rank: halting, needsOperator: true, Nodes: []int32{n.ID}, revives: []int32{n.ID},
		Headline: fmt.Sprintf("Broker %d may have an empty disk.", n.ID)}.
		askingForReplacement(in, n.ID)
	if held {
		p.Cause, p.Action, p.Command = in.State.Blocked.Why, in.State.Blocked.ToDo, nil
	} else if in.State.Member() != nil {
		if !slices.ContainsFunc(found, func(other Problem) bool { return other.ID == PartitionsOffline }) {
			return nil // the controller is about to take it out of the ISRs
		}
		p.Cause, p.Action, p.Command, p.Gates = humanize.Sentences(gate.Summary, gate.Impact), gate.Action, nil, []string{gate.Gate}
	}
	if slices.ContainsFunc(found, func(other Problem) bool {
		otherAlarm := current(SafetyAlarm)(other) && !slices.Contains(other.Gates, gates.FilesOurs)
		return other.ID == QuorumUnavailable || other.ID == ZooKeeperUnavailable || otherAlarm
	}) {
		p.rank = urgent
	} else if blockedByEmptyDisk(in, n) {
		p.Explains = []ConditionID{StepBlocked, SafetyAlarm}
	}
	return []Problem{p}
}

// Excluded explains why migrator does not wait for a lost or absent broker.
func (n Node) Excluded() string {
	return map[record.Absence]string{"": "accepted as lost", record.NotAdded: "not added yet", record.Removed: "removed"}[n.Absent]
}

func blockedByEmptyDisk(in *Input, n cluster.Node) bool {
	b := in.State.Blocked
	if b == nil {
		return false
	}
	return b.Gate == gates.FilesOurs || b.Ends == record.EndsWithData || stuck(in, n)
}
