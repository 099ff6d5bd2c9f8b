package status

import (
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// harmOf is the harm of the problem itself. A problem also has that of those which it explains.
func harmOf(in *Input, p Problem) gates.Harm {
	if p.Recovering || p.rank > urgent {
		return gates.NoHarm
	}
	worst := ownHarm(in, p)
	for _, profile := range p.failingProfiles(in) {
		worst = max(worst, profile.Harm)
	}
	return worst
}

func ownHarm(in *Input, p Problem) gates.Harm {
	switch {
	case losesData(in, p):
		return gates.DataLoss
	case p.ID == PartitionsOffline, p.ID == BrokerLoginsMissing, p.ID == BrokersUnavailable && !onlyMigratorCutOff(in):
		return gates.ReadsFail
	case p.ID == ConnectionLimited, p.ID == StatefulSetChanged && len(p.Nodes) > 0: // no start helps before its repair
		return gates.ReadsFail
	case p.ID == UnderMinISR, p.ID == BrokerMetadataStale:
		return gates.WritesFail
	case p.ID == CanaryCannotWrite:
		return gates.WritesStall
	case stopsController(in, p):
		return gates.NoController
	default:
		return gates.NoHarm
	}
}

func losesData(in *Input, p Problem) bool {
	runsWithoutConfigs := func(id int32) bool {
		lines, _ := in.Snapshot.Lines[id].Get()
		running, _ := in.Snapshot.Running[id].Get()
		return running && lines.Dropped != ""
	}
	orphaned := p.ID == SafetyAlarm && slices.Contains(p.Gates, gates.NoKRaftBroker)
	wrongRetention := gates.ProfileOf(string(p.ID)).Has(gates.Urgent) || p.ID == StepBlocked && slices.ContainsFunc(p.Nodes, runsWithoutConfigs)
	return orphaned || wrongRetention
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
		return false
	}
}

// failingProfiles describes those of the problem's gates that fail.
func (p Problem) failingProfiles(in *Input) (out []gates.Profile) {
	for _, name := range p.Gates {
		if failing(in, name) {
			out = append(out, gates.ProfileOf(name))
		}
	}
	return out
}

// fails reports whether the problem is about a failing gate with one of the traits.
func (p Problem) fails(in *Input, t gates.Traits) bool {
	return slices.ContainsFunc(p.failingProfiles(in), func(profile gates.Profile) bool { return profile.Has(t) })
}

// anyGate reports whether one of the gates has one of the traits.
func anyGate(names []string, t gates.Traits) bool {
	return slices.ContainsFunc(names, func(name string) bool { return gates.ProfileOf(name).Has(t) })
}

// fileMode is the mode in which a node would start. It is empty if that is unknown.
func fileMode(in *Input, id int32) cluster.Mode {
	file, _ := in.Snapshot.Files[id].Get()
	return file.Mode
}
