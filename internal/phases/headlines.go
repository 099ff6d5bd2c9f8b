package phases

import (
	"fmt"

	"migrator/internal/base/humanize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// blocking fills in the headline of a block, made where its cause is known.
func blocking(b record.Blocked, headline, why string) record.Blocked {
	b.Headline, b.Why = headline, why
	return b
}

// called is a node as a headline names it.
func called(inv cluster.Inventory, id int32) string {
	if n, ok := inv.Node(id); ok {
		return n.Name()
	}
	return fmt.Sprintf("node %d", id)
}

// failedTo says in a few words which action did not succeed.
func failedTo(a plan.Action, inv cluster.Inventory) string {
	node := "a node"
	if a.Node != nil {
		node = called(inv, *a.Node)
	}
	switch a.Kind {
	case plan.Stop:
		return humanize.Capitalize(node) + " does not stop."
	case plan.Start:
		return humanize.Capitalize(node) + " does not start."
	case plan.Write:
		return "The file of " + node + " could not be written."
	case plan.FindSoftware:
		return "Kafka " + a.Version + " is not there on every node."
	case plan.Install:
		return "Kafka " + a.Version + " could not be installed on " + node + "."
	case plan.RaiseFeature:
		return "Kafka does not raise " + a.Feature + "."
	case plan.StopZooKeeper:
		return "A ZooKeeper server does not stop."
	case plan.FormatDirs:
		return "The folders of " + node + " could not be formatted."
	case plan.Archive:
		return "The folders of " + node + " could not be moved aside."
	case plan.Enable, plan.Disable:
		return "The service manager of " + node + " refused a command."
	case plan.RunDrill:
		return "The failover drill did not pass."
	case plan.VerifyCanary:
		return "Not every record of our own client was read back."
	case plan.CreateTopic, plan.DeleteTopic:
		return "Our own client's topic could not be changed."
	case plan.SaveZnodes, plan.SaveImage, plan.LastBackup:
		return "The backup before this step failed."
	case plan.RevertZnodes:
		return "/controller could not be given back to the brokers."
	case plan.MetadataWrite:
		return "No controller accepts changes yet."
	case plan.ElectPreferred:
		return "Preferred leaders could not be elected."
	default:
		return "The hook " + a.ID + " failed."
	}
}

// fault is the headline of a gate that fails.
func fault(gate string) string {
	info, _ := gates.Describe(gate)
	return info.Fault
}
