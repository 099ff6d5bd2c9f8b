package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
)

// Edited applies an edit to a node's properties file. It returns the old and new hashes and the
// redacted diff.
func (b *Builder) Edited(n config.Node, edit configgen.Edit) (before, after string, diff plan.Diff, err error) {
	f, m := b.In.Snapshot.Files[n.ID], b.In.Migration
	file, ok := f.Get()
	if !ok || !file.Exists {
		return "", "", plan.Diff{}, fmt.Errorf("%s of %s cannot be read: %s", n.Properties, n.Name(), cmp.Or(f.Cause(), "it does not exist"))
	}
	settings := configgen.Settings{KafkaVersion: m.Kafka.Version}
	if edit == configgen.FindQuorum {
		settings.Quorum = m.QuorumConfigs()
	}
	out, err := b.In.Memo.render(rendering{node: n.ID, edit: edit, before: file.SHA256}, n, file.Content, settings)
	if err != nil {
		return "", "", plan.Diff{}, err
	}
	b.Contents[file.SHA256], b.Contents[out.After] = file.Content, out.File
	return file.SHA256, out.After, out.Diff, nil
}

// editOf returns the edit that a step of an upgrade plan applies to properties files.
func editOf(entry catalog.Plan, step plan.Step) configgen.Edit {
	for _, s := range entry.Steps {
		if s.Kind == step.Kind {
			return s.Edit
		}
	}
	return ""
}

// upgradeRoll adds a rolling restart that keeps the nodes in their current mode.
func (b *Builder) upgradeRoll(s catalog.Step) error {
	err := b.Roll(s, func(n config.Node, _ cluster.Mode) (string, string, plan.Diff, error) { return b.Edited(n, s.Edit) })
	if err != nil || s.Role != cluster.Broker || len(b.Steps) == 0 {
		return err
	}
	// These warnings apply to the entire plan, so they go on its first step.
	var warnings []string
	switch s.Edit {
	case configgen.ForKafka4:
		warnings, err = b.kafka4Warnings()
	case configgen.PinProtocol:
		warnings = NewDefaults(b.In.Migration, b.In.Snapshot)
	case configgen.RaiseProtocol:
		warnings = b.messageFormatWarnings()
	default:
	}
	b.Steps[0].Warnings = append(b.Steps[0].Warnings, warnings...)
	return err
}

// edit adds a step that writes properties files without restarting the nodes.
func (b *Builder) edit(s catalog.Step) error {
	for _, n := range b.In.Migration.Nodes {
		if s.Role != "" && n.Role != s.Role {
			continue
		}
		before, after, diff, err := b.Edited(n, s.Edit)
		if err != nil {
			return err
		}
		if before != after {
			s.Batch, s.Diffs = append(s.Batch, n.ID), append(s.Diffs, diff)
			s.Actions = append(s.Actions, plan.Action{ID: fmt.Sprintf("write-%d", n.ID), Kind: plan.Write, Stage: len(s.Actions) / maxConcurrentWrites, Node: &n.ID, Path: n.Properties, Before: before, After: after})
		}
	}
	if len(s.Batch) > 0 {
		b.Add(s.Step)
	}
	return nil
}

// maxConcurrentWrites limits how many nodes' files are written at the same time.
const maxConcurrentWrites = 16

func (b *Builder) raise(s catalog.Step) error {
	levels, err := b.upgradeCluster().Raises(b.In.Plan.Name)
	if err != nil || len(levels) == 0 {
		return err
	}
	var descriptions []string
	s.Actions = []plan.Action{{ID: "validate-features", Kind: plan.ValidateFeatures}}
	for i, l := range levels {
		descriptions = append(descriptions, fmt.Sprintf("%s from level %d to %d", l.Feature, l.From, l.To))
		s.Actions = append(s.Actions, plan.Action{ID: "raise-" + l.Feature, Kind: plan.RaiseFeature, Stage: i + 1, Feature: l.Feature, Level: l.To})
	}
	s.Sentence = "raise " + strings.Join(descriptions, ", ")
	if b.In.Plan.Name == catalog.Features {
		s.Warnings = []string{"Other features stay disabled; you can enable them with kafka-features.sh. Before you enable eligible.leader.replicas.version, note that it removes per-broker min.insync.replicas values and sets one cluster-wide value."}
		if former := FormerControllers(b.In.Migration, b.In.Snapshot); former != "" {
			s.Warnings = append(s.Warnings, "Kafka may reject this plan: "+former+".")
		}
	}
	b.Add(s.Step)
	return nil
}

// FormerControllers describes registrations that no node of migrations.yaml renews. Kafka
// keeps them, and raises no feature beyond what they support. It is empty if there are none.
func FormerControllers(m config.Migration, snap facts.Snapshot) string {
	l, _ := snap.Log.Get()
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(l.Image.Controllers)), func(id int32) bool { _, listed := m.Node(id); return listed })
	if len(ids) == 0 {
		return ""
	}
	return "the former controller " + humanize.Numbers(ids) + " is still registered; start a controller with that node.id and the new Kafka version once, as an observer, to update the registration"
}

// zooKeeperServes reports whether ZooKeeper may still be serving, so that a backup can be
// attempted.
func (b *Builder) zooKeeperServes() bool {
	members, _ := b.In.Snapshot.Ensemble.Get()
	return !facts.ZooKeeperEnded(members)
}

func (b *Builder) isZooKeeperOff() bool {
	members, _ := b.In.Snapshot.Ensemble.Get()
	return facts.ZooKeeperOff(members)
}

func (b *Builder) retire(s catalog.Step) {
	zk := b.In.Migration.ZooKeeper
	s.Warnings = catalog.Elsewhere()
	if !b.isZooKeeperOff() && !b.zooKeeperServes() {
		s.Warnings = append([]string{"ZooKeeper has lost its majority, so this plan takes no final backup. To get one, start the stopped servers first."}, s.Warnings...)
	}
	switch {
	case b.isZooKeeperOff():
		s.Sentence = "check that ZooKeeper stays stopped; a final backup is no longer possible"
	case len(zk.Retire.Servers) == 0:
		s.Sentence = "wait until an operator has stopped every server of " + zk.Connect + "; set zookeeper.retire.stop to automate this"
	default:
		s.Sentence = "stop every server of " + zk.Connect
		for _, server := range zk.Retire.Servers {
			s.Actions = append(s.Actions, plan.Action{ID: fmt.Sprintf("stop-zookeeper-%d", server.ID), Kind: plan.StopZooKeeper, Server: server.Address(), Argv: server.Commands.Stop})
		}
	}
	b.Add(s.Step)
}
