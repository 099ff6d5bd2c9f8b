package planner

import (
	"fmt"
	"slices"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Contents returns a stored file by its SHA-256.
type Contents func(sha string) ([]byte, error)

// dynamicConfigs returns the dynamic configs that a node's new properties file must account for.
// It returns none for a revert or for ZooKeeper mode, in which a broker reads them first. A file
// that is already in KRaft mode stays unchanged unless the broker would lose a config at its next
// start. A controller's file for migration mode takes its topic defaults from one broker's.
func (b *Builder) dynamicConfigs(n config.Node, mode cluster.Mode, current []byte) ([]configgen.Dynamic, error) {
	finalizes := n.Role == cluster.Controller && mode == cluster.KRaft
	if finalizes || mode == cluster.ZK || b.Back {
		return nil, nil
	}
	all, ok := b.In.Snapshot.Dynamic.Get()
	if !ok {
		return nil, fmt.Errorf("the brokers' dynamic configs are unknown: %s", b.In.Snapshot.Dynamic.Cause())
	}
	if n.Role == cluster.Controller {
		shared, err := b.loadCommon()
		return configgen.EffectiveDynamic(shared.model, all), err
	}
	found := configgen.EffectiveDynamic(n.ID, all)
	if file, _ := b.In.Snapshot.Files[n.ID].Get(); file.Mode != cluster.KRaft {
		return found, nil
	}
	if lost, err := configgen.Losses(current, found); err != nil || len(lost) == 0 {
		return nil, err
	}
	return found, nil
}

// writtenAs returns the dynamic configs from which an approved file was rendered. A running plan is
// compared using these values, even if they have changed since.
func writtenAs(step plan.Step, a plan.Action, contents Contents) ([]configgen.Dynamic, error) {
	if step.Mode == cluster.KRaftMigrating {
		return topicDefaultsAs(a, contents)
	}
	var out []configgen.Dynamic
	for _, d := range step.Diffs {
		for _, r := range d.Reasons {
			if d.Node == *a.Node && r.Reason == configgen.ReasonDynamic {
				out = append(out, configgen.Dynamic{Key: r.Key, From: r.Source})
			}
		}
	}
	if len(out) == 0 {
		return nil, nil
	}
	content, err := contents(a.After)
	if err != nil {
		return nil, err
	}
	doc, err := configgen.Parse(content)
	if err != nil {
		return nil, err
	}
	for i := range out {
		out[i].Value, _ = doc.Value(out[i].Key)
	}
	return out, nil
}

// topicDefaultsAs returns all topic defaults of a controller's approved file, because its diff does
// not name a dynamic one that the file already had.
func topicDefaultsAs(a plan.Action, contents Contents) (out []configgen.Dynamic, err error) {
	content, err := contents(a.After)
	if err != nil {
		return nil, err
	}
	written, err := configgen.TopicDefaultsIn(content)
	for _, s := range written {
		out = append(out, configgen.Dynamic{Key: s.Key, Value: s.Value})
	}
	return out, err
}

// Lossy lists the brokers that would lose a config, or fail to start, with the files that the
// running plan has yet to write. Dynamic configs can change while a plan runs.
func Lossy(s record.State, m config.Migration, snap facts.Snapshot, contents Contents) []string {
	all, known := snap.Dynamic.Get()
	if s.Run == nil || s.Runs(plan.RevertRole) || s.Onward || !known {
		return nil
	}
	var out []string
	q, brokers := m.QuorumConfigs(), cluster.IDs(m.Inventory().Brokers)
	for _, step := range s.Run.Plan.Steps {
		if step.Kind != plan.Roll || step.Mode == cluster.ZK || !s.Pending(step) {
			continue
		}
		for _, a := range s.Work(step) {
			if a.Kind != plan.Write {
				continue
			}
			if _, broker := slices.BinarySearch(brokers, *a.Node); !broker || s.Run.Actions[a.ID].Succeeded() && step.ID == s.Run.Open {
				continue
			}
			content, err := contents(a.After)
			if err != nil {
				continue // the write action will fail too
			}
			now, _ := snap.Files[*a.Node].Get()
			if why := dynamicConfigConflict(content, now.Mode, step.Mode, configgen.EffectiveDynamic(*a.Node, all), q); why != "" {
				out = append(out, fmt.Sprintf("%s: the approved properties file of broker %d %s", step.ID, *a.Node, why))
			}
		}
	}
	return slices.Clip(out)
}

// dynamicConfigConflict explains why a broker in mode now must not start with file in mode next, or
// returns "" if it may. A broker that already runs in KRaft mode is known to start with its dynamic
// configs.
func dynamicConfigConflict(file []byte, now, next cluster.Mode, dynamic []configgen.Dynamic, q configgen.Quorum) string {
	if len(dynamic) == 0 {
		return ""
	}
	doc, err := configgen.Parse(file)
	if err != nil {
		return ""
	}
	if now == cluster.ZK || now == cluster.ZKMigrating {
		for _, o := range configgen.Obstacles(doc, dynamic, q) {
			if next == cluster.KRaft || o.Migrating {
				return fmt.Sprintf("conflicts with its dynamic configs: %.200q %s. %s", o.Key, o.Why, o.Fix)
			}
		}
	}
	if next != cluster.KRaft {
		return "" // the broker reads its dynamic configs before the file's values apply
	}
	if lost, err := configgen.Losses(file, dynamic); err == nil && len(lost) > 0 {
		return "would lose an effective config: " + lost[0]
	}
	return ""
}
