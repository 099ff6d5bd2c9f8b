package findings

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/upgrade"
)

// raisesProtocol reports whether a plan raises every broker's protocol version to 3.9 before the
// migration.
func (l *look) raisesProtocol() bool {
	row, _ := catalog.Named(catalog.Protocol)
	return upgrade.Cluster{Migration: l.s.Migration, Snapshot: l.s.Snapshot}.Needs(row) == upgrade.Due
}

// assignsTopicIDs reports whether the protocol plan raises a protocol version that predates
// reliable topic IDs. The controller then assigns the IDs, and each broker writes them to disk.
// Kafka 2.8 has IDs, but leaves new partitions without partition.metadata.
func (l *look) assignsTopicIDs() bool {
	return l.raisesProtocol() && slices.ContainsFunc(l.brokerFiles(), func(f propertiesFile) bool {
		v, ok := cluster.ParseVersion(cmp.Or(configgen.Pinned(f.file.Content), l.s.Migration.Kafka.Version))
		return ok && !v.AtLeast(3, 0)
	})
}

// foundOnNodes reports each observation once, with the names of the affected nodes.
func (l *look) foundOnNodes(nodes map[string][]config.Node, fix string) {
	for _, seen := range sortedKeys(nodes) {
		l.about(nodes[seen]...).found(nodeNames(nodes[seen]), seen, fix)
	}
}

// unsureOnNodes reports what could not be inspected, once for each cause.
func (l *look) unsureOnNodes(what string, nodes map[string][]config.Node, fix string) {
	for _, cause := range sortedKeys(nodes) {
		l.about(nodes[cause]...).unsure(what+" of "+nodeNames(nodes[cause])+": "+cause, fix)
	}
}

// eachSoftware calls check for each Kafka version that a node installs, and reports each distinct
// problem once.
func (l *look) eachSoftware(fix string, check func(config.Node, config.Software, facts.Fact[facts.Present]) string) {
	nodes := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		for i, f := range l.s.Machines[n.ID].Software {
			if seen := check(n, n.Software[i], f); seen != "" && len(n.Software[i].Install) > 0 {
				nodes[seen] = append(nodes[seen], n)
			}
		}
	}
	l.foundOnNodes(nodes, fix)
}

var missingSoftware = row{Row{Code: "MIG441", Severity: Block, Kind: gates.Availability, Title: "A Kafka version from `software` is missing on a node.",
	Why: "The node would be stopped and then fail to start.", Reference: "migrations.yaml, software"}, checkMissingSoftware}

func checkMissingSoftware(l *look) {
	l.eachSoftware(Remedy("MIG441"), func(n config.Node, s config.Software, f facts.Fact[facts.Present]) string {
		if p, _ := need(l.about(n), "whether Kafka "+s.Version+" is available", f, "Allow migrator to run the command on the node, or specify a different `present` command."); p.Missing != "" {
			return "Kafka " + s.Version + ": " + p.Missing
		}
		return ""
	})
}

var unprovenSoftware = row{Row{Code: "MIG442", Severity: Warn, Title: "migrator cannot verify that a Kafka version from `software` is available.",
	Why: "A missing version would show only after the node has been stopped.", Reference: "migrations.yaml, software"}, checkUnverifiedSoftware}

func checkUnverifiedSoftware(l *look) {
	l.eachSoftware(Remedy("MIG442"), func(_ config.Node, s config.Software, f facts.Fact[facts.Present]) string {
		if p, ok := f.Get(); ok && !p.Asked {
			return "the install command of Kafka " + s.Version + " does not show which files it needs"
		}
		return ""
	})
}

var sharedSoftware = row{Row{Code: "MIG443", Severity: Block, Kind: gates.Availability, Title: "Two nodes on one host share a Kafka installation.",
	Why: "Installing a version for one node replaces the JARs of the other. If the other node then crashes, it restarts with an unplanned version.", Reference: "migrations.yaml, software"}, checkSharedSoftware}

func checkSharedSoftware(l *look) {
	first := map[string]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		for _, s := range n.Software {
			key := fmt.Sprintf("%s %q %q", n.Host, n.Access.Argv, s.Install)
			if other, ok := first[key]; ok && len(s.Install) > 0 {
				l.found(other.Name()+", "+n.Name(), "the same install command on "+n.Host, Remedy("MIG443"))
				break
			}
			first[key] = n
		}
	}
}

// eachConfig calls check for each static broker config, dynamic broker config and topic config. It
// reports a problem that several properties files share only once.
func (l *look) eachConfig(fix string, check func(scope configdef.Scope, key, value string) string) {
	nodes := map[string][]config.Node{}
	for _, f := range l.brokerFiles() {
		for _, key := range f.doc.Keys() {
			if seen := check(configdef.Broker, key, f.value(key)); seen != "" {
				nodes[seen] = append(nodes[seen], f.node)
			}
		}
	}
	l.foundOnNodes(nodes, fix)
	for _, scope := range []configdef.Scope{configdef.Broker, configdef.Topic} {
		for _, e := range l.entities(string(scope) + "s") {
			for _, key := range sortedKeys(e.values) {
				if seen := check(scope, key, e.values[key]); seen != "" {
					l.found(e.path, seen, fix)
				}
			}
		}
	}
}

var oldFormats = row{Row{Code: "MIG444", Severity: Warn, Title: "A broker or topic sets a message format version.",
	Why: "With inter.broker.protocol.version 3.0 or newer, Kafka always writes the latest format, and 4.x does not down-convert for old consumers.", Reference: "KIP-724"}, checkOldFormats}

func checkOldFormats(l *look) {
	if !l.s.Migration.Journey() {
		return
	}
	l.eachConfig(Remedy("MIG444"), func(_ configdef.Scope, key, value string) string {
		switch {
		case strings.TrimPrefix(key, "log.") != "message.format.version":
			return ""
		case configgen.OldFormat(value):
			return key + "=" + value + " is an old format that Kafka no longer writes"
		default:
			return key + "=" + value + " is ignored from protocol version 3.0 on, and 4.0 removed it"
		}
	})
}

var differentOn4 = row{Row{Code: "MIG445", Severity: Warn, Title: "Kafka 4.x rejects a config or interprets it differently.",
	Why: "The plan upgrade waits while a config would be rejected. The other configs silently lose their effect.", Reference: "Kafka 4.0 upgrade notes, KIP-1030"}, checkDifferentOn4}

func checkDifferentOn4(l *look) {
	if l.s.Migration.Installs(cluster.Series4) == "" {
		return
	}
	removed := []string{protocolVersion, "control.plane.listener.name", "broker.id.generation.enable", "reserved.broker.max.id"} // by the migration
	l.eachConfig(Remedy("MIG445"), func(scope configdef.Scope, key, value string) string {
		d, ok := configdef.On4(l.s.Migration.Installs(cluster.Series4), scope, key, value)
		if !ok || slices.Contains(removed, key) || strings.HasPrefix(key, "zookeeper.") || strings.HasSuffix(key, "message.format.version") {
			return ""
		}
		return key + " " + d.What
	})
}

var ensembleTooOld = row{Row{Code: "MIG446", Severity: Block, Kind: gates.Availability, Start: true, Title: "A ZooKeeper server is too old for the ZooKeeper client in Kafka 3.9.",
	Why: "That client (3.8) requires servers of version 3.5 or newer, so a broker may fail to restart.", Reference: "KIP-902"}, checkEnsembleTooOld}

func checkEnsembleTooOld(l *look) {
	for _, m := range l.members(false) {
		if l.tooOldToUpgrade(m) {
			l.found("ZooKeeper server "+m.Address, "version "+m.Version, Remedy("MIG446"))
		}
	}
}

func (l *look) tooOldToUpgrade(m facts.ZKMember) bool {
	return l.s.Migration.Installs(cluster.Bridge) != "" && olderThan(m.Version, []int{3, 5, 0})
}

var dataInSoftware = row{Row{Code: "MIG447", Severity: Block, Kind: gates.Availability, Title: "A node's data or keystores are under the symlink that `install` replaces.",
	Why: "With the new version, the node would start with empty directories or fail to start.", Reference: "migrations.yaml, software"}, checkDataInSoftware}

func checkDataInSoftware(l *look) {
	paths := map[int32][]string{}
	for _, f := range l.brokerFiles() {
		for _, key := range f.doc.Keys() {
			if key == "log.dirs" || key == "log.dir" || key == "metadata.log.dir" || strings.HasSuffix(key, "store.location") {
				paths[f.node.ID] = append(paths[f.node.ID], items(f.value(key))...)
			}
		}
	}
	for _, n := range l.s.Migration.Nodes {
		for _, p := range slices.Concat(paths[n.ID], n.LogDirs) {
			if slices.ContainsFunc(n.Software, func(s config.Software) bool { return replacesParentLink(s.Install, p) }) {
				l.found(n.Name(), p, Remedy("MIG447"))
			}
		}
	}
}

// replacesParentLink reports whether argv is an ln command whose link is a parent directory of
// file.
func replacesParentLink(argv []string, file string) bool {
	return slices.ContainsFunc(argv, func(a string) bool { return path.Base(a) == "ln" }) && strings.HasPrefix(file, path.Clean(argv[len(argv)-1])+"/")
}
