package commands

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
	"migrator/internal/phases/record"
)

// restart is on a node ID, or on brokers, controllers or all.
func restart(in *Input, on string) Command {
	if why := phases.WhyNotRestart(in.State, in.Situation, in.busy()); why != "" {
		return observed("not-now", "%s", why)
	}
	ids, err := in.NodesToRestart(on)
	if err == nil {
		err = planner.CheckRestart(planner.Inputs{Migration: in.Config, Snapshot: in.Snapshot}, in.State, ids)
	}
	if edited, ok := errors.AsType[*planner.EditedError](err); ok {
		return observed("no-plan", "%v: %s", err, in.adviseOnEdit(edited.Node.ID))
	}
	if err != nil {
		return observed("no-plan", "%v", err)
	}
	return possible()
}

func (in *Input) adviseOnEdit(id int32) string {
	if acceptEdits(in, fmt.Sprint(id)).Possible {
		return "run " + cmdline.For(in.Migration, "migrator node accept --node %v", id).Code() + " first"
	}
	return "restore it first; " + cmdline.For(in.Migration, "migrator node file --node %v", id).Code() + " prints the recorded content"
}

// NodesToRestart resolves the target of a restart.
func (in *Input) NodesToRestart(on string) ([]int32, error) {
	if id, _ := cluster.ParseNodes(on); id != nil {
		return []int32{*id}, nil
	}
	inv := in.Inventory
	if !in.State.Provisioned() {
		inv.Controllers = nil
	}
	ids := cluster.IDs(map[string][]cluster.Node{"brokers": inv.Brokers, "controllers": inv.Controllers, "all": inv.Nodes()}[on])
	if on == "controllers" && len(ids) == 0 {
		return nil, errors.New("the controllers have not been provisioned")
	}
	return ids, nil
}

// RestartGroups are the targets of a restart beside single nodes.
func RestartGroups() []string { return []string{"brokers", "controllers", "all"} }

// restartTargets is empty while no node can restart.
func restartTargets(in *Input) []string {
	if !restart(in, "").Possible {
		return nil
	}
	return append(RestartGroups(), in.nodesWhere(func(n cluster.Node) bool {
		_, edited := in.Edits[n.ID]
		return edited || !in.Snapshot.Mode(n).Known() || !in.Snapshot.Files[n.ID].Known()
	})...)
}

// restore is suggested once the step has failed, because a restart that is still under way also qualifies.
func restore(in *Input, _ string) Command {
	if _, err := phases.BuildRestoration(in.Config, in.State, in.Situation, in.Stored); err != nil {
		return observed("no-plan", "%v", err)
	}
	return possible().as("Review the restoration", in.Restoration.Allowed && phases.StepIsFailing(in.State, in.Judgement))
}

// EditsOf returns the edited files that the command accepts: one node's, or all.
func (in *Input) EditsOf(node string) map[int32]gates.Edit {
	only, _ := cluster.ParseNodes(node)
	found := maps.Clone(in.Edits)
	maps.DeleteFunc(found, func(id int32, _ gates.Edit) bool { return only != nil && id != *only })
	return found
}

func acceptEdits(in *Input, node string) Command {
	found := in.EditsOf(node)
	if len(found) == 0 {
		return observed("nothing-to-do", "there is no edit to accept: a file needs no acceptance before a plan has used it, "+
			"and cannot be accepted during its node's step")
	}
	var edits []record.Edit
	for _, id := range slices.Sorted(maps.Keys(found)) {
		if err := planner.CheckHarmless(in.Config, id, found[id]); err != nil {
			return observed("no-plan", "%v", err)
		}
		edits = append(edits, record.Edit{Node: id})
	}
	if v, _ := in.Judgement.Verdict(gates.EditsSafe); v.Result == gates.Fail {
		return observed("gates", "%s", humanize.Sentences(v.Evidence, v.ToDo))
	}
	if why := phases.WhyNotReplan(in.State, in.Situation, in.busy()); why != "" && phases.Outdates(in.State, edits) {
		return observed("not-now", "%s", why)
	}
	return possible()
}

// acceptTargets are listed only if the edits cannot be accepted together.
func acceptTargets(in *Input) []string {
	if acceptEdits(in, "").Possible {
		return nil
	}
	return in.nodesWhere(func(n cluster.Node) bool { _, edited := in.Edits[n.ID]; return edited })
}

// noNode stands for any broker that the running plan has not stopped.
const noNode = -1

func changeMember(name Name) func(*Input, string) Command {
	return func(in *Input, node string) Command {
		id, _ := cluster.ParseNodes(node)
		if id == nil {
			id = new(int32(noNode))
		}
		switch why := phases.WhyNotSuspend(in.State, in.Situation, *id, in.busy()); {
		case why != "":
			return observed("not-now", "%s", why)
		case *id == noNode && name == NodeRemove:
			return observed("no-plan", "only a broker without replicas can be removed")
		case *id == noNode:
			return possible()
		}
		if _, err := planner.BuildMember(string(name), *id, in.Nodes, in.State, in.Snapshot, in.Stored); err != nil {
			return observed("no-plan", "%v", err)
		}
		return possible()
	}
}

func joinTargets(in *Input) []string {
	if !phases.ManagesMembers(in.State) {
		return nil
	}
	return goneBrokers(in)
}

// addTargets includes the brokers of a halted plan, which cannot be added although others can.
func addTargets(in *Input) []string {
	if !changeMember(NodeAdd)(in, "").Possible {
		return joinTargets(in)
	}
	planned := in.brokersWhere(func(id int32) bool { return planner.WillRestart(in.State, id) })
	return lists.Distinct(append(joinTargets(in), planned...))
}

func removeTargets(in *Input) []string {
	return in.brokersWhere(func(id int32) bool { return slices.Contains(in.Evacuated, id) })
}
