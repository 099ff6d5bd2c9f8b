package status

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// harm is what a problem does to the cluster's clients, from the mildest to the worst. A problem
// also has the harm of those that it explains.
type harm int

const (
	noHarm       harm = iota // only the migration, the revert or the redundancy is affected
	noController             // no leader is elected, and no topic is created
	writesStall
	writesFail
	readsFail
	dataLoss // records are being lost, or will be without an operator
)

func harmOf(in *Input, p Problem) harm {
	if p.Recovering || p.rank > urgent {
		return noHarm
	}
	switch {
	case losesData(in, p):
		return dataLoss
	case p.ID == PartitionsOffline, p.ID == BrokerLoginsMissing, p.ID == BrokersUnavailable && !onlyMigratorCutOff(in):
		return readsFail
	case p.ID == UnderMinISR, p.ID == BrokerMetadataStale:
		return writesFail
	case p.ID == CanaryCannotWrite:
		return writesStall
	case stopsController(in, p):
		return noController
	default:
		return noHarm
	}
}

func losesData(in *Input, p Problem) bool {
	runsWithoutConfigs := func(id int32) bool {
		lines, _ := in.Snapshot.Lines[id].Get()
		running, _ := in.Snapshot.Running[id].Get()
		return running && lines.Dropped != ""
	}
	orphaned := p.ID == SafetyAlarm && slices.Contains(p.Gates, gates.NoKRaftBroker)
	wrongRetention := p.ID == gates.SettingsInForce || p.ID == StepBlocked && slices.ContainsFunc(p.Nodes, runsWithoutConfigs)
	return orphaned || wrongRetention || p.fails(in, gates.MigrationOurs)
}

func stopsController(in *Input, p Problem) bool {
	switch p.ID {
	case SectionInterrupted, BrokerCutOff:
		return true
	case QuorumUnavailable:
		return !quorumUnused(in)
	case ZooKeeperUnavailable: // a KRaft controller also informs ZooKeeper-mode brokers only after its write
		return slices.ContainsFunc(in.Inventory.Brokers, func(n cluster.Node) bool { return fileMode(in, n.ID) != cluster.KRaft })
	default:
		return p.fails(in, gates.SomeoneActs, gates.ControllerFree)
	}
}

// fails reports whether the problem is about one of these gates, and that gate fails.
func (p Problem) fails(in *Input, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(p.Gates, name) && failing(in, name) })
}

// fileMode is the mode in which a node would start. It is empty if that is unknown.
func fileMode(in *Input, id int32) cluster.Mode {
	file, _ := in.Snapshot.Files[id].Get()
	return file.Mode
}
