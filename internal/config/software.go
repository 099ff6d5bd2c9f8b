package config

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/release"
)

// Routes from an older Kafka to the migration.
const (
	Documented = "documented" // one rolling restart each for binaries, protocol version, migration mode and KRaft
	Express    = "express"    // installs the binaries during the rolling restart into migration mode
)

// Software is a Kafka version with the commands that install it on a node's host. Install and Back
// run while the node is stopped, and must be idempotent.
type Software struct {
	Version string
	Install []string
	Back    []string // reinstalls the previous version
	Present []string // exits with 0 if the version is available to Install; may be empty
	// Installed prints the installed version; may be empty.
	Installed []string
	// Unverified turns off the checks of the installation, before the stop and after install.
	Unverified bool
}

// SoftwareOf returns the node's software entry for a release series.
func (n Node) SoftwareOf(series string) (Software, bool) {
	i := slices.IndexFunc(n.Software, func(s Software) bool { return cluster.Series(s.Version) == series })
	if i < 0 {
		return Software{}, false
	}
	return n.Software[i], true
}

// Journey reports whether the nodes have software entries, which add upgrade plans before and after
// the migration.
func (m Migration) Journey() bool { return len(m.Nodes) > 0 && len(m.Nodes[0].Software) > 0 }

// Installs returns the version of a series to install on every broker, or "" if there is none.
func (m Migration) Installs(series string) string {
	if !m.Journey() {
		return ""
	}
	if s, _ := m.Nodes[0].SoftwareOf(series); s.Version != m.Kafka.Version {
		return s.Version
	}
	return ""
}

// Bridge returns the Kafka version that the migration runs on.
func (m Migration) Bridge() string { return cmp.Or(m.Installs(cluster.Bridge), m.Kafka.Version) }

// Before returns the version that the brokers run before their upgrade to series.
func (m Migration) Before(series string) string {
	if series == cluster.Bridge {
		return m.Kafka.Version
	}
	return m.Bridge()
}

type rawSoftware struct {
	Version   text  `yaml:"version"`
	Install   texts `yaml:"install"`
	Back      texts `yaml:"back"`
	Present   texts `yaml:"present"`
	Installed texts `yaml:"installed"`
	Verify    text  `yaml:"verify"`
}

func (raw rawMigration) hasSoftware() bool {
	return len(raw.BrokerDefaults.Software) > 0 || slices.ContainsFunc(raw.Brokers, func(n rawNode) bool { return len(n.Own.Software) > 0 })
}

// software reads the node's software list, or else the default list for its role.
func (c *checker) software(s source, in filler, n *Node, m Migration) {
	at, list := s.nodeAt, s.own.Software
	if list == nil {
		at, list = s.defaultsAt, s.common.Software
	}
	for i, raw := range list {
		entryPath := fmt.Sprintf("%s.software[%d]", at, i)
		version, ok := c.softwareVersion(entryPath+".version", raw.Version, *n)
		if !ok {
			c.unreadSoftware = true
			continue
		}
		command := func(key string, raw texts, needed bool, purpose string) []string {
			if raw.set {
				return c.argv(entryPath+"."+key, raw, in)
			}
			if needed && version != m.Kafka.Version && !n.Access.IsManual() { // manual nodes need no commands
				c.addMissing(entryPath+"."+key, "the command (argument list) that %s", purpose)
			}
			return nil
		}
		first := n.Role == cluster.Controller && cluster.Series(version) == cluster.Bridge // a new controller has no previous version
		verify := true
		c.boolean(entryPath+".verify", raw.Verify, &verify)
		n.Software = append(n.Software, Software{Version: version, Unverified: !verify, Installed: command("installed", raw.Installed, false, ""),
			Install: command("install", raw.Install, true, "installs Kafka "+version+" while the node is stopped"),
			Back:    command("back", raw.Back, !first, "reinstalls the version before "+version+" for a revert"),
			Present: command("present", raw.Present, false, "")})
	}
	slices.SortFunc(n.Software, func(a, b Software) int { return cmp.Compare(cluster.Series(a.Version), cluster.Series(b.Version)) })
}

func (c *checker) softwareVersion(at string, raw text, n Node) (string, bool) {
	v, ok := c.required(at, raw, "the version that `install` installs, such as "+release.Bridge+" or "+release.Newest)
	if !ok {
		return "", false
	}
	v = beforeVersion.ReplaceAllString(v, "")
	series := cluster.Series(v)
	parsed, _ := cluster.ParseVersion(v)
	other, duplicate := n.SoftwareOf(series)
	switch {
	case !versionPattern.MatchString(v):
		c.add(at, "%q is malformed: write major.minor.patch, such as %s or %s", v, release.Bridge, release.Newest)
	case parsed.Major > 4:
		c.add(at, "%s is not a known Apache Kafka version: %s", v, vendorHint(v))
	case series != cluster.Bridge && series != cluster.Series4:
		c.add(at, "%s is not a supported upgrade target: the path leads to Apache Kafka 3.9.x, and then to 4.1 or a later 4.x", v)
	case duplicate:
		c.add(at, "%s and %s are in the same series: keep only one, because one rolling restart reaches it", v, other.Version)
	default:
		return v, true
	}
	return "", false
}

func vendorHint(version string) string {
	return "for Confluent Platform, add the suffix that its JARs have, such as " + version + "-ccs; for other vendors, write the Apache Kafka version that the build is based on"
}

// journey validates the upgrade path across all nodes. Each rolling restart must end with all nodes
// on the same version.
func (c *checker) journey(at string, raw rawMigration, m *Migration) {
	c.word(at+".route", raw.Route, []string{Documented, Express}, &m.Route)
	c.duration(at+".upgrade.watch_clients", raw.Upgrade.WatchClients, &m.WatchClients)
	if c.unreadSoftware { // an invalid entry would also be reported as missing
		c.unreadSoftware = false
		return
	}
	if !slices.ContainsFunc(m.Nodes, func(n Node) bool { return len(n.Software) > 0 }) {
		if m.Route == Express {
			c.warn(at+".route", "has no effect, because no node has `software`")
		}
		return
	}
	for _, series := range []string{cluster.Bridge, cluster.Series4} {
		c.checkSameVersion(at, *m, series)
	}
	from := cluster.Series(m.Kafka.Version)
	start, _ := cluster.ParseVersion(m.Kafka.Version)
	switch {
	case !versionPattern.MatchString(m.Kafka.Version) || from == cluster.Bridge:
	case start.Major > 4:
		c.add(at+".kafka.version", "%s is not an Apache Kafka version: %s", m.Kafka.Version, vendorHint(m.Kafka.Version))
	case !start.Upgradable():
		c.add(at+".kafka.version", "%s: upgrades start from Apache Kafka 2.4 to 3.9. Write the version that the brokers ran at the start, and upgrade older brokers to 2.4 or later first", m.Kafka.Version)
	case m.Route == Express && !start.AtLeast(3, 6):
		c.add(at+".route", "express keeps the protocol version of %s, which cannot be migrated: set route: documented", from)
	case m.Installs(cluster.Bridge) == "":
		c.add(at+".broker_defaults.software", "the upgrade from %s must go through 3.9, where the migration runs: add {version: 3.9.2, install: [...], back: [...]}", m.Kafka.Version)
	case m.Route == Express && m.Quorum.Mode == "dynamic":
		c.add(at+".route", "express formats the controllers at %s, which does not support a dynamic quorum: set quorum.mode: static (the conversion is offered on 4.x), or route: documented", from)
	}
}

// checkSameVersion reports the first node that would not get the same version as the others. A
// controller needs no entry for 3.9, because its host may already have it.
func (c *checker) checkSameVersion(at string, m Migration, series string) {
	first := slices.IndexFunc(m.Nodes, func(n Node) bool { _, ok := n.SoftwareOf(series); return ok })
	if first < 0 {
		return
	}
	want, _ := m.Nodes[first].SoftwareOf(series)
	for i, n := range m.Nodes {
		switch have, ok := n.SoftwareOf(series); {
		case have.Version == want.Version:
			continue
		case ok:
			c.add(c.nodesAt[at][i]+".software", "%s gets %s, but %s gets %s: use the same version for all nodes", n.Name(), have.Version, m.Nodes[first].Name(), want.Version)
		case series == cluster.Bridge && (n.Role == cluster.Controller || want.Version == m.Kafka.Version):
			continue
		default:
			c.add(c.nodesAt[at][i]+".software", "%s gets %s, but %s does not: add it here, or for all nodes in %s_defaults.software", m.Nodes[first].Name(), want.Version, n.Name(), n.Role)
		}
		return
	}
}
