package config

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/kafka/cluster"
	"migrator/internal/zkread/zkconnect"
)

// configFile is one file of the configuration, usually the only one.
type configFile struct {
	c   *checker
	raw rawFile
}

// readConfigFile decodes data. file is its path if the configuration has several files.
func readConfigFile(file string, data []byte) configFile {
	var p configFile
	if err := limit.ConfigFile.Check(len(data)); err != nil {
		p.c = &checker{}
		p.c.addAt(place{1, 1}, "", "%v", err)
	} else {
		p.c = decode(data, &p.raw, "the file is empty: it needs a `migrations` list, which `migrator init` generates")
	}
	p.c.file = file
	return p
}

// locatedMigration is a migration with the file and path at which it is defined.
type locatedMigration struct {
	Migration
	c  *checker
	at string
}

// pathFrom formats the path at for an error about other. It adds d's file name if the two
// migrations are in different files.
func (d locatedMigration) pathFrom(other locatedMigration, at string) string {
	if d.c == other.c {
		return at
	}
	return at + " of " + d.c.file
}

// judge validates each file, and then the constraints between migrations. path is used only for
// display.
func judge(path string, parts []configFile) (File, error) {
	f := File{Path: path, LocalPaths: map[string]string{}}
	all := f.readFiles(parts)
	checkDuplicateMigrations(all)
	checkNodeConflicts(all)
	waves(all)
	for _, d := range all {
		d.RehearsalAt.File = d.c.file
		for i := range d.Waivers {
			d.Waivers[i].At.File = d.c.file
		}
		if d.QuorumOnly {
			f.Quorums = append(f.Quorums, d.Migration)
		} else {
			f.Migrations = append(f.Migrations, d.Migration)
		}
	}
	var problems []Problem
	for _, p := range parts {
		problems = append(problems, setProblemFile(p.c.file, p.c.groupedProblems())...)
		for _, local := range p.c.paths {
			f.LocalPaths[local[0]] = local[1]
		}
		f.Secrets = append(f.Secrets, p.c.secrets...)
		f.Warnings = append(f.Warnings, setProblemFile(p.c.file, sortByPosition(p.c.warnings))...)
	}
	if len(problems) > 0 {
		return File{}, &Problems{Path: path, List: problems, Partial: f}
	}
	return f, nil
}

func setProblemFile(file string, list []Problem) []Problem {
	for i := range list {
		list[i].File = file
	}
	return list
}

// readFiles validates each file separately. If a file is not valid YAML, its content is unknown, so
// missing migrations and users are not reported.
func (f *File) readFiles(parts []configFile) []locatedMigration {
	var all []locatedMigration
	var service *checker
	allParsed := true
	for _, p := range parts {
		if p.c.doc == nil {
			allParsed = false
			continue
		}
		if node, _ := child(p.c.doc, "service"); node != nil && service != nil {
			p.c.add("service", "%s already has a `service` section, and only one file may have it", service.file)
		} else if node != nil {
			service, f.Service = p.c, p.c.service("service", p.raw.Service)
		}
		for i, m := range p.raw.Migrations {
			at := fmt.Sprintf("migrations[%d]", i)
			if err := limit.Clusters.Check(len(all) + 1); err != nil {
				p.c.add(at, "%v", err)
				return nil
			}
			all = append(all, locatedMigration{Migration: p.c.migration(at, m), c: p.c, at: at})
		}
	}
	if allParsed && len(all) == 0 {
		parts[0].c.addMissing("migrations", "a list with one entry per cluster")
	}
	for _, d := range all {
		if allParsed && d.Approvals > 1 && !f.Service.IdentifiesUsers() {
			d.c.add(d.at+".approvals", "two approvals require individual tokens or logins: set service.users or service.login")
		}
	}
	return all
}

// checkDuplicateMigrations rejects migrations that share a name or a ZooKeeper tree.
func checkDuplicateMigrations(all []locatedMigration) {
	for i, m := range all {
		a, errA := zkconnect.Parse(m.ZooKeeper.Connect)
		for _, other := range all[:i] {
			first := other.pathFrom(m, other.at)
			if m.Name != "" && m.Name == other.Name {
				m.c.add(m.at+".name", "%q is already the name of %s", m.Name, first)
			}
			b, errB := zkconnect.Parse(other.ZooKeeper.Connect)
			if errA == nil && errB == nil && a.Overlaps(b) {
				m.c.add(m.at+".zookeeper.connect", "the same ZooKeeper ensemble and chroot as %s: a cluster can have only one migration", first)
			}
		}
	}
}

// checkNodeConflicts rejects nodes that share a location, within a migration or across migrations.
func checkNodeConflicts(all []locatedMigration) {
	type owner struct {
		migration locatedMigration
		at        string // path of the entry, which may be a range
		node      cluster.Node
	}
	taken := map[string]owner{}
	for _, m := range all {
		seen := map[int32]bool{}
		for i, n := range m.Nodes {
			if seen[n.ID] { // the duplicate ID is already reported; skip the conflicts that it causes
				continue
			}
			seen[n.ID] = true
			at := m.c.nodesAt[m.at][i]
			for _, p := range nodeLocations(n) {
				first, ok := taken[p.name]
				if !ok {
					taken[p.name] = owner{m, at, n.Node}
					continue
				}
				name := first.at
				if first.migration.c.isRangePath(first.at) {
					name += " (" + first.node.Name() + ")"
				}
				hint := ""
				if p.key != "port" && n.Access.IsLocal() && n.Host != first.node.Host {
					hint = ", because access: {kind: local} means this host: write {kind: ssh} if they are on other hosts"
				}
				m.c.add(m.c.nearest(at, p.key), "%s is already used by %s, and two nodes cannot share it%s", p.name, first.migration.pathFrom(m, name), hint)
			}
		}
	}
}

// nodeLocation is a resource that nodes cannot share, with the key that configures it.
type nodeLocation struct{ key, name string }

// nodeLocations returns a node's exclusive resources, such as its properties file, controller
// address and log directories. With local access, the node is on this host regardless of its
// hostname.
func nodeLocations(n Node) []nodeLocation {
	hostPrefix := n.Machine() + ":"
	if n.Access.IsLocal() {
		hostPrefix = ""
	} else if container := n.Access.Container(); container != "" { // containers on one host may use the same paths
		hostPrefix += container + ":"
	}
	if p := n.Access.Pod; n.Access.IsPod() {
		return []nodeLocation{{"access", fmt.Sprintf("the pod %s (%s)", p.Name, strings.Join(p.clusterFlags(), " "))}}
	}
	var out []nodeLocation
	if n.Properties != "" && !placeholder.MatchString(n.Properties) { // an unknown placeholder is already reported
		out = append(out, nodeLocation{"properties", "the file " + hostPrefix + n.Properties})
	}
	switch d := n.Deliver; {
	case d == nil:
	case d.EnvFile != "":
		out = append(out, nodeLocation{"deliver", "the file " + hostPrefix + d.EnvFile})
	case d.Service != "":
		out = append(out, nodeLocation{"deliver", "the service " + d.Service + " of " + hostPrefix + d.Override})
	}
	if n.Role == cluster.Controller && n.Host != "" {
		out = append(out, nodeLocation{"port", fmt.Sprintf("the address %s:%d", n.Host, n.Port)})
	}
	for i, dir := range n.LogDirs {
		if !slices.Contains(n.LogDirs[:i], dir) {
			out = append(out, nodeLocation{"log_dirs", "the directory " + hostPrefix + dir})
		}
	}
	return out
}

// nearest returns the path of key if the node's entry sets it, or else the path of the entry.
func (c *checker) nearest(at, key string) string {
	l1, c1 := position(c.doc, at)
	if l2, c2 := position(c.doc, at+"."+key); l1 != l2 || c1 != c2 {
		return at + "." + key
	}
	return at
}
