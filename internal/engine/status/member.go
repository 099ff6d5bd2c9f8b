package status

import (
	"fmt"
	"slices"

	"migrator/internal/kafka/facts"
	"migrator/internal/phases"
	"migrator/internal/phases/record"
)

func nodeAct(in *Input, verb string, id int32) *Act {
	return act("copy", "Review the plan", fmt.Sprintf("migrator node %s %s --node %d", verb, in.Name, id))
}

// absentBrokers reminds of the listed brokers that are no part of the cluster.
func absentBrokers(in *Input) (out []string) {
	for _, n := range in.Inventory.Lost {
		switch why := in.State.Absent[n.ID]; {
		case in.State.Member() != nil || len(out) == namedAtOnce:
		case why == record.NotAdded && phases.ManagesMembers(in.State):
			out = append(out, fmt.Sprintf("Broker %d is listed, but has not been added: run `%s`.", n.ID, nodeAct(in, "add", n.ID).CLI))
		case why == record.Removed:
			out = append(out, fmt.Sprintf("Broker %d was removed: delete it from migrations.yaml, and reload the service.", n.ID))
		}
	}
	return out
}

// emptied reports that a log directory of a broker has lost its meta.properties during the migration.
func emptied(in *Input, id int32) bool {
	dirs, _ := in.Snapshot.Meta[id].Get()
	return phases.ManagesMembers(in.State) && in.State.Member() == nil && slices.ContainsFunc(dirs, func(d facts.MetaProperties) bool { return !d.Exists })
}

// Excluded says why nothing waits for a lost or absent broker.
func (n Node) Excluded() string {
	return map[record.Absence]string{"": "accepted as lost", record.NotAdded: "not added yet", record.Removed: "removed"}[n.Absent]
}
