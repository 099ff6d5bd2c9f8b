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

func (b *Builder) upgradeCluster() upgrade.Cluster {
	return upgrade.Cluster{Migration: b.In.Migration, State: record.State{Nodes: b.In.Nodes}, Snapshot: b.In.Snapshot}
}

// install returns the action that installs this plan's Kafka version on a node. ok is false if the
// node does not need it. file is the SHA-256 of the properties file that the node will start with.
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
	has, _ := b.upgradeCluster().Has(n.ID, a.Version, other)
	return a, !has && (!b.Back || b.In.Plan.Journey || b.needsDowngrade(b.Contents[file]))
}

// needsDowngrade reports whether a broker must be downgraded from 3.9 when this file is restored.
// That applies to its original file on the express route, and to a file without a protocol version,
// because 3.9 would raise the version.
func (b *Builder) needsDowngrade(file []byte) bool {
	m := b.In.Migration
	mode, _ := configgen.Mode(file, cluster.Broker)
	return mode == cluster.ZK && !configgen.Outgrew(file, m.Kafka.Version) && (m.Route == config.Express || configgen.Pinned(file) == "")
}

// stageInstalls moves a step's install actions into their own stage and adds the gate that verifies
// them.
func (b *Builder) stageInstalls(step *plan.Step, stage int) {
	if len(step.Installs()) == 0 {
		return
	}
	const start = 3 // stage of the start action after the shift below
	for i, a := range step.Actions {
		switch n, _ := b.In.Migration.Node(*a.Node); {
		case a.Kind == plan.Install && n.Access.IsManual():
			step.Actions[i].Stage = start // a manual install can be verified only on the running node
		case a.Kind == plan.Install:
			step.Actions[i].Stage = stage
		case a.Stage >= stage:
			step.Actions[i].Stage++
		}
	}
	step.Done = append(slices.Clone(step.Done), gates.VersionReached)
}

// into returns the end of a restart step's description, such as the target version and mode.
func (b *Builder) into(step plan.Step) string {
	text := ""
	for _, version := range step.Installs() { // all nodes get the same version
		text = " with Kafka " + version
	}
	switch {
	case b.In.Plan.Name == plan.Adoption:
		return " in " + step.Mode.Name() + " with its corrected configs"
	case !b.In.Plan.Journey:
		return text + " in " + step.Mode.Name()
	case b.In.Plan.Name == catalog.Protocol:
		return " with inter.broker.protocol.version " + cluster.Bridge
	default:
		return cmp.Or(text, " with its new properties file")
	}
}

// check adds a step of kind Check if the cluster needs it.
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
		s.Sentence = "set kafka.request.logger to INFO on every broker, and wait until no client has used a request that Kafka 4.x rejects for " + humanize.Span(m.WatchClients)
		b.Add(s.Step)
	}
}
