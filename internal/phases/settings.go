package phases

import (
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/planner"
)

// GateSettings are the parts of migrations.yaml that gates judge by. clusterID
// is the one the migration is bound to, empty before the first observation.
func GateSettings(m config.Migration, clusterID string, snap facts.Snapshot, k *planner.Memo) gates.Settings {
	g, inv := m.Gates, m.Inventory()
	return gates.Settings{Migration: m.Name, Inventory: inv, ClusterID: clusterID, KafkaVersion: m.Kafka.Version, Quiet: m.ZooKeeper.Retire.Quiet,
		Kafka4: m.Installs(cluster.Series4), WatchClients: m.WatchClients, Pods: m.Pods(), NoNodePlan: withoutNodePlan(m),
		GoodPolls: g.GoodPolls, PollInterval: g.PollInterval, MaxFactAge: g.MaxFactAge, StepTimeout: g.StepTimeout, SyncTimeout: g.SyncTimeout,
		MaxUnavailable: m.Drill.MaxUnavailable, CanaryOff: m.Canary.Off, CanaryTopic: m.Canary.Topic, NoRehearsal: m.RequireRehearsal == 0, RehearsedWithin: m.RequireRehearsal, MetadataVersion: agreedLevel(inv.Brokers, m.Kafka.Version, snap, k)}
}

func withoutNodePlan(m config.Migration) (ids []int32) {
	for _, n := range m.Nodes {
		if !planner.CanJoin(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// agreedLevel is the feature level all brokers' files ask for, nil when they
// cannot be read or disagree; KRaft-mode files name none, the software does.
func agreedLevel(brokers []cluster.Node, kafkaVersion string, snap facts.Snapshot, k *planner.Memo) *int16 {
	var agreed *int16
	for _, n := range brokers {
		f, ok := snap.Files[n.ID].Get()
		if !ok || !f.Exists {
			return nil
		}
		if f.Mode == cluster.KRaft {
			continue
		}
		ibp, err := k.IBP(f, kafkaVersion)
		if err != nil {
			return nil
		}
		level, err := configgen.FeatureLevel(ibp)
		if err != nil || agreed != nil && *agreed != level {
			return nil
		}
		agreed = &level
	}
	if agreed != nil {
		return agreed
	}
	level, err := configgen.FeatureLevel(kafkaVersion)
	if err != nil {
		return nil
	}
	return &level
}
