package status

import (
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
)

// askingForPlan names the command whose plan restarts the brokers that no plan includes.
func (p Problem) askingForPlan(in *Input) Problem {
	orDeclareLost := " To continue without the broker, stop and disable it, and run " + cmdline.For(in.Name, "migrator node declare-lost --node ID --reason TEXT").Code() + "."
	p.Gates = gates.UnplannedBroker.Gates() // their advice would contradict this one
	if p.Nodes = phases.Strays(in.State, in.Snapshot, in.Inventory); len(p.Nodes) == 0 {
		p.Nodes = phases.Stranded(in.State, in.Snapshot, in.Inventory)
		return p.running("Run %s again, and approve its new plan."+orDeclareLost, revertAct(in, phases.RevertTarget(in.State)))
	}
	switch n, _ := in.Config.Node(p.Nodes[0]); {
	case in.State.Finalizing():
		return p.running("Run %s now, because an election would cut the broker off."+orDeclareLost, revertAct(in, cluster.Load))
	case phases.NeedsNewAttempt(in.State, n):
		return p.running("Run %s, and approve the plan that restarts the broker. The soak then begins again.", retryAct(in))
	default:
		return p.joining(in, "Run %s, and approve its plan.", "add", n.ID)
	}
}

// findOrphanedBrokers finds the KRaft brokers that serve clients after a revert has stopped the controllers.
func findOrphanedBrokers(in *Input) reading {
	if len(in.State.Down) == 0 || in.leader.Known() {
		return reading{}
	}
	inKRaft := func(n cluster.Node) bool { return orZero(in.Snapshot.Mode(n)) == cluster.KRaft }
	return reading{affected: nodeSubjects(cluster.IDs(lists.Filter(slices.Concat(in.Inventory.Brokers, in.Inventory.Lost), inKRaft)))}
}

func describeOrphanedBrokers(in *Input, subjects []subject) Problem {
	return Problem{Headline: fmt.Sprintf("Broker %d is running in KRaft mode without controllers.", subjects[0].id), Nodes: nodesOf(subjects),
		Cause: uncapitalize(gates.StrandedImpact), Action: gates.StrandedAction(in.Name), Gates: gates.OrphanedBroker.Gates()}
}
