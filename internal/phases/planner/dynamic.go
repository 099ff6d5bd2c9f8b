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

// Contents answers a kept file by its SHA-256.
type Contents func(sha string) ([]byte, error)

// dynamic are the settings that a broker's new file must know of: none where
// its mode reads them before anything else, nor on a way back. A broker that
// runs in KRaft mode with its file is left alone unless it would lose something
// at its next start.
func (b *Builder) dynamic(n config.Node, mode cluster.Mode, current []byte) ([]configgen.Dynamic, error) {
	if n.Role != cluster.Broker || mode == cluster.ZK || b.Back {
		return nil, nil
	}
	all, ok := b.In.Snapshot.Dynamic.Get()
	if !ok {
		return nil, fmt.Errorf("the brokers' dynamic configs are unknown: %s", b.In.Snapshot.Dynamic.Cause())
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

// writtenAs are the dynamic settings that an approved file was made with: what a
// running plan is compared by, whatever somebody has set since.
func writtenAs(step plan.Step, a plan.Action, contents Contents) ([]configgen.Dynamic, error) {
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

// Lossy lists what brokers would lose that start with the files that the running
// plan is still to write, and which of them would not start: an earlier release
// did not know of dynamic settings, and they can change while a plan runs.
func Lossy(s record.State, m config.Migration, snap facts.Snapshot, contents Contents) []string {
	all, known := snap.Dynamic.Get()
	if s.Run == nil || s.Run.Plan.Revert || s.Onward || !known {
		return nil
	}
	var out []string
	q, brokers := quorumOf(m), cluster.IDs(m.Inventory().Brokers)
	for _, step := range s.Run.Plan.Steps {
		if step.Kind != plan.Roll || step.Mode == cluster.ZK || !s.Pending(step) {
			continue
		}
		for _, a := range s.Work(step) {
			if a.Kind != plan.Write {
				continue
			}
			if _, broker := slices.BinarySearch(brokers, *a.Node); !broker || s.Run.Actions[a.ID].OK && step.ID == s.Run.Open {
				continue
			}
			content, err := contents(a.After)
			if err != nil {
				continue // it cannot be written either
			}
			now, _ := snap.Files[*a.Node].Get()
			if why := unfit(content, now.Mode, step.Mode, configgen.EffectiveDynamic(*a.Node, all), q); why != "" {
				out = append(out, fmt.Sprintf("%s: the approved properties file of broker %d %s", step.ID, *a.Node, why))
			}
		}
	}
	return slices.Clip(out)
}

// unfit says why a broker whose file is in mode now must not start with another
// file in mode next; "" when it may. One that runs in KRaft mode has shown that
// it starts beside its dynamic settings.
func unfit(file []byte, now, next cluster.Mode, dynamic []configgen.Dynamic, q configgen.Quorum) string {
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
		return "" // it reads them before its file counts
	}
	if lost, err := configgen.Losses(file, dynamic); err == nil && len(lost) > 0 {
		return "would lose an effective config: " + lost[0]
	}
	return ""
}
