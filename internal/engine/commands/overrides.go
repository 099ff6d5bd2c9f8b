package commands

import (
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

func override(in *Input, gate string) Command {
	switch v, evaluated := in.Judgement.Verdict(gate); {
	case gate == "":
		return observed("no-gate", "only an availability gate that is failing can be overridden")
	case !evaluated:
		return observed("no-gate", "%q is neither a gate that is being evaluated now nor a broker of %s", gate, in.Config.Name)
	case v.Kind != gates.Availability:
		return observed("safety-gate", "gate %s is a safety gate and cannot be overridden: %s", gate, v.Evidence)
	case v.Result != gates.Fail:
		return observed("not-failing", "gate %s is not failing: %s", gate, v.Evidence)
	case len(v.Subjects) == 0:
		return observed("safety-gate", "this failure of gate %s cannot be overridden: %s", gate, v.Evidence)
	default:
		return possible(v.Subjects...).as("Override the gate "+gate, false)
	}
}

func failingGates(in *Input) (names []string) {
	for _, v := range in.Judgement.Verdicts {
		if v.Result == gates.Fail {
			names = append(names, v.Gate)
		}
	}
	return names
}

func (in *Input) fails(gate string) bool { return slices.Contains(failingGates(in), gate) }

func withdrawOverride(in *Input, gate string) Command {
	if !slices.Contains(overriddenGates(in), gate) {
		return impossible("nothing-pending", "the gate has no override: %s shows the overrides", cmdline.For(in.Migration, "migrator gate list").Code())
	}
	return possible().as("Withdraw the override of "+gate, false)
}

func overriddenGates(in *Input) (names []string) {
	for _, a := range in.State.Accepted {
		names = append(names, a.Gate)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// declareLost needs facts that show the broker gone. One that only hangs would return in a mode that no plan expects.
func declareLost(in *Input, node string) Command {
	n, listed := in.node(node)
	switch gone, why := gates.Gone(in.Snapshot, n); {
	case !listed:
		return impossible("not-lost", "only a broker that is down can be declared lost")
	case in.State.Nodes[n.ID].Lost:
		return impossible(AlreadyDone, "%s has already been declared lost", n.Name())
	case n.Role != cluster.Broker:
		return impossible("not-a-broker", "%s cannot be accepted as lost, because the quorum needs it: bring it back or replace it", n.Name())
	case in.busy():
		return observed("in-the-middle", "nodes are restarting (%s): repeat the command when they are back", strings.Join(in.Busy, ", "))
	case !gone:
		return observed("not-lost", "%s", why)
	default:
		return possible().as("Accept "+n.Name()+" as lost", false)
	}
}

func goneBrokers(in *Input) []string {
	return in.brokersWhere(func(id int32) bool { return !in.Snapshot.API[id].Known() })
}

// node finds a node of migrations.yaml by its ID.
func (in *Input) node(id string) (cluster.Node, bool) {
	number, err := strconv.ParseInt(id, 10, 32)
	n, listed := in.Nodes.Node(int32(number))
	return n.Node, listed && err == nil
}

func (in *Input) brokersWhere(match func(int32) bool) []string {
	return in.nodesWhere(func(n cluster.Node) bool { return n.Role == cluster.Broker && match(n.ID) })
}

func (in *Input) nodesWhere(match func(cluster.Node) bool) (ids []string) {
	for _, n := range in.Nodes.Nodes {
		if match(n.Node) {
			ids = append(ids, strconv.Itoa(int(n.ID)))
		}
	}
	return ids
}
