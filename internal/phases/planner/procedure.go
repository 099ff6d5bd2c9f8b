package planner

import (
	"slices"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
)

// selectSteps leaves out the steps that the procedure or the cluster does not need.
func (in Inputs) selectSteps() catalog.Plan {
	holder, _ := in.Snapshot.Holder.Get()
	takenOver := in.Located != cluster.Initial && (holder.KRaft() || in.Snapshot.Migrated())
	held, _ := in.Snapshot.Placeholder.Get() // by a plan of the other procedure, and only the hold's end removes it
	p, documented := in.Plan, in.Migration.FollowsGuide() && !held
	if takenOver || documented {
		p = p.WithoutHold()
	}
	if migrates := p.Name == string(cluster.Load) || p.Name == string(cluster.Hybrid); !documented || !migrates {
		return p
	}
	p.Steps = slices.DeleteFunc(slices.Clone(p.Steps), func(s catalog.Step) bool { return s.Kind == plan.Elect && in.kafkaReturnsLeaders() })
	for i := range p.Steps {
		p.Steps[i].Actions = slices.DeleteFunc(slices.Clone(p.Steps[i].Actions), func(a plan.Action) bool { return a.Kind == plan.CreateStates })
	}
	return p
}

// kafkaReturnsLeaders reports that Kafka rebalances the leaders, and that migrations.yaml asks for no election.
func (in Inputs) kafkaReturnsLeaders() bool {
	roll := in.Migration.Roll
	return roll.Leaders == "" && !roll.ReturnsLeaders() && !slices.ContainsFunc(in.Migration.Inventory().Brokers, func(n cluster.Node) bool {
		file, _ := in.Snapshot.Files[n.ID].Get()
		return !configgen.Rebalances(file.Content)
	})
}

// tuning restarts an adopted controller only while its rebalancing could lose records with acks=1.
func (b *Builder) tuning() configgen.Tuning {
	documented := b.In.Migration.FollowsGuide()
	switch {
	case b.In.Plan.Name == plan.Adoption && (documented || !b.hasZooKeeperModeFile()):
		return configgen.KeepTuning
	case documented:
		return configgen.RemoveTuning
	default:
		return configgen.AddTuning
	}
}

func (b *Builder) hasZooKeeperModeFile() bool {
	return slices.ContainsFunc(b.In.Migration.Inventory().Brokers, func(n cluster.Node) bool {
		file, _ := b.In.Snapshot.Files[n.ID].Get()
		return file.Mode != cluster.KRaft
	})
}
