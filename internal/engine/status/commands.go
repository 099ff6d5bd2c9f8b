package status

import (
	"slices"

	"migrator/internal/base/lists"
	"migrator/internal/engine/commands"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
)

// Commands returns the input of the command table, from which the service also decides each command.
func (in Input) Commands() *commands.Input {
	out := &commands.Input{Situation: in.Situation, Config: in.Config, Nodes: in.Listed, State: in.State, Decision: in.Decision, Hold: in.Hold,
		Clock: in.Clock, Now: in.Now, Service: in.Service, Broken: in.Broken,
		DirectConfigs: len(in.Monitor.resync.Configs) > 0, RepairOffered: len(in.RepairOffers) > 0}
	if out.Inventory = in.Config.Inventory(); in.Blobs != nil {
		out.Stored = in.Blobs.Get
	}
	return out
}

func commandTable(in *Input, replicas map[int32]Replicas) commands.Table {
	rules := in.Commands()
	empty := func(id int32) bool { return replicas != nil && replicas[id].Total == 0 }
	rules.Evacuated = lists.Filter(cluster.IDs(in.Listed.Inventory().Brokers), empty)
	return rules.List()
}

// suggestRemedies adapts the suggested commands to the problems. It never changes what is possible.
func (s *Status) suggestRemedies(in *Input) {
	step, _ := in.State.OpenStep()
	lasting := lists.Filter(s.Problems, Problem.lasts)
	reports := func(gate string, matches func(Problem) bool) bool {
		return slices.ContainsFunc(lasting, func(p Problem) bool { return slices.Contains(p.Gates, gate) && matches(p) })
	}
	batchFails := slices.ContainsFunc(phases.FaultsOfBatch(step, in.Judgement), func(v gates.Judged) bool {
		return reports(v.Gate, func(Problem) bool { return true })
	})
	for i, c := range s.CommandTable {
		switch c.Name {
		case commands.Approve:
			c.Suggested = c.Suggested && (s.Story.Problem == "" || s.Story.DiscouragesApproval())
		case commands.Retire:
			c.Suggested = c.Suggested && s.Story.Problem == ""
		case commands.NodeRestore:
			c.Suggested = c.Suggested || batchFails && in.Restoration.Allowed
		case commands.Override: // migrator cannot repair an application
			c.Suggested = reports(c.On, func(p Problem) bool { return p.ID == ApplicationStopped })
		default:
		}
		s.CommandTable[i].Suggested = c.Suggested && c.Possible
	}
}

// Command returns the row of the command table that applies. A broken migration has none, so nothing is possible.
func (s Status) Command(name commands.Name, on string) commands.Command {
	return s.CommandTable.Get(name, on)
}
