package planner

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
	"migrator/internal/phases/upgrade"
)

func (b *Builder) journey() upgrade.Cluster {
	return upgrade.Cluster{Migration: b.In.Migration, State: record.State{Software: b.In.Software}, Snapshot: b.In.Snapshot}
}

// install is the action that gives a node the software of this plan; ok is false where
// it needs none. file is the SHA-256 of what it is going to start with.
func (b *Builder) install(n config.Node, file string) (a plan.Action, ok bool) {
	m, series := b.In.Migration, b.In.Plan.Installs
	s, ok := n.SoftwareOf(series)
	first := n.Role == cluster.Controller && series == cluster.Bridge
	if !ok || m.Installs(series) == "" && (!first || len(s.Install) == 0) {
		return plan.Action{}, false
	}
	a = plan.Action{ID: fmt.Sprintf("install-%d", n.ID), Kind: plan.Install, Node: &n.ID, Argv: s.Install, Version: s.Version, Path: n.Properties, After: file}
	other := m.Before(series)
	if b.Back {
		a.Argv, a.Version, other = s.Back, other, s.Version
	}
	if first {
		return a, !b.Back && !b.In.Snapshot.API[n.ID].Known()
	}
	has, _ := b.journey().Has(n.ID, a.Version, other)
	return a, !has && (!b.Back || b.In.Plan.Journey || b.cameWithMigration(b.Contents[file]))
}

// cameWithMigration says that a broker loses 3.9 as it gets this file back: its original,
// on the express route. With one that names no protocol version 3.9 would raise it.
func (b *Builder) cameWithMigration(file []byte) bool {
	m := b.In.Migration
	mode, _ := configgen.Mode(file, cluster.Broker)
	return mode == cluster.ZK && !configgen.Outgrew(file, m.Kafka.Version) && (m.Route == config.Express || configgen.Pinned(file) == "")
}

// stageInstalls gives a step's installs a stage of their own, and has them proven.
func (b *Builder) stageInstalls(step *plan.Step, stage int) {
	if len(step.Installs()) == 0 {
		return
	}
	const start = 3 // once the others have made room
	for i, a := range step.Actions {
		switch n, _ := b.In.Migration.Node(*a.Node); {
		case a.Kind == plan.Install && n.Access.IsManual():
			step.Actions[i].Stage = start // nothing shows it but that the node runs with it
		case a.Kind == plan.Install:
			step.Actions[i].Stage = stage
		case a.Stage >= stage:
			step.Actions[i].Stage++
		}
	}
	step.Done = append(slices.Clone(step.Done), gates.VersionReached)
}

// into ends the sentence of a restart.
func (b *Builder) into(step plan.Step) string {
	text := ""
	for _, version := range step.Installs() { // one for all
		text = " with Kafka " + version
	}
	switch {
	case !b.In.Plan.Journey:
		return fmt.Sprintf("%s in %s mode", text, step.Mode)
	case b.In.Plan.Name == catalog.Protocol:
		return " with inter.broker.protocol.version " + cluster.Bridge
	default:
		return cmp.Or(text, " with its new properties file")
	}
}

// check adds a step that only looks, where the cluster needs it.
func (b *Builder) check(s catalog.Step) {
	if s.ID != catalog.FindSoftware {
		follows := plan.Roll
		if s.ID == catalog.RestoreLogger {
			follows = plan.Watch
		}
		if slices.ContainsFunc(b.Steps, func(st plan.Step) bool { return st.Kind == follows }) {
			b.Add(s.Step)
		}
		return
	}
	for _, n := range b.In.Migration.Nodes {
		if a, ok := b.install(n, ""); ok {
			s.Sentence = "check that every node would start with Kafka " + a.Version + ", before any node is stopped"
			s.Actions = []plan.Action{{ID: s.ID, Kind: plan.FindSoftware, Version: a.Version}}
			b.Add(s.Step)
			return
		}
	}
}

// watchClients adds the watch for old clients while any broker is still to be upgraded.
func (b *Builder) watchClients(s catalog.Step) {
	m := b.In.Migration
	pending := slices.ContainsFunc(m.Nodes, func(n config.Node) bool { _, ok := b.install(n, ""); return ok && n.Role == cluster.Broker })
	if m.WatchClients > 0 && pending {
		s.Sentence = "set kafka.request.logger to INFO on every broker, and wait until no client has used a request that Kafka 4.x rejects for " + humanize.Duration(m.WatchClients)
		b.Add(s.Step)
	}
}
