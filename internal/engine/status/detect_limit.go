package status

import (
	"slices"
	"strconv"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
)

// findConnectionLimits adds the brokers that still read the limit from ZooKeeper, as they do while dual write is stalled.
func findConnectionLimits(in *Input) reading {
	stray := phases.StrayLimits(in.State, in.Situation)
	limited := func(id int32) bool { return slices.Contains(stray, id) || limitedByZooKeeper(in, id) }
	return reading{affected: nodeSubjects(lists.Filter(cluster.IDs(in.Inventory.Brokers), limited))}
}

func limitedByZooKeeper(in *Input, id int32) bool {
	znodes, _ := in.Snapshot.Dynamic.Fresh(in.State.Nodes[id].Limit.Changed).Get()
	limited := cluster.HasConnectionLimit(znodes[strconv.Itoa(int(id))])
	return limited && fileMode(in, id) != cluster.KRaft && !slices.Contains(in.Protected, id)
}

func describeConnectionLimits(in *Input, subjects []subject) Problem {
	p := Problem{causeID: string(ConnectionLimited), rank: outage, needsOperator: true, Nodes: nodesOf(subjects)}
	p.Headline = nodesAre(in, p.Nodes) + " unable to serve clients because of migrator's connection limit."
	const limit = "migrator sets max.connections for the seconds before a stop, and has not been able to remove it."
	switch {
	case !in.Snapshot.Log.Known():
		p.Cause = humanize.Sentences(limit, "The removal needs an active controller.")
		return p.running("Restore the quorum; see %s. The service then removes the limit.", quorumAct(in))
	case len(phases.StrayLimits(in.State, in.Situation)) == 0:
		p.Cause = humanize.Sentences(limit, "Dual write has not delivered the removal to ZooKeeper.")
		p.Action = "Fix the cause that stalls dual write. The limit then ends."
		return p
	}
	p.Cause = humanize.Sentences(limit, in.LimitError)
	undo := cmdline.For(in.Name, "migrator node remove-limit")
	p.Action = "The service keeps trying, and needs AlterConfigs on the cluster at the controllers. Without a service, run " + undo.Code() + "."
	return p
}
