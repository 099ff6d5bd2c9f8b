package config

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/zkread/zkconnect"
)

// configFile is one file of the configuration, mostly the only one.
type configFile struct {
	c   *checker
	raw rawFile
}

// readConfigFile reads a file's text; file is its path where it is one of several.
func readConfigFile(file string, data []byte) configFile {
	var p configFile
	if len(data) > maxFileBytes {
		p.c = &checker{}
		p.c.addAt(place{1, 1}, "", "larger than %d bytes", maxFileBytes)
	} else {
		p.c = decode(data, &p.raw, "the file is empty: it needs a `migrations` list")
	}
	p.c.file = file
	return p
}

// described is a migration with where its description stands.
type described struct {
	Migration
	c  *checker
	at string
}

// seenFrom names a place for a problem of another description, perhaps in another file.
func (d described) seenFrom(other described, at string) string {
	if d.c == other.c {
		return at
	}
	return at + " of " + d.c.file
}

// judge reads each part, and then what they say together; path is only shown.
func judge(path string, parts []configFile) (File, error) {
	f := File{Path: path}
	all := f.read(parts)
	between(all)
	places(all)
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
		problems = append(problems, inFile(p.c.file, p.c.groupedProblems())...)
		f.Secrets = append(f.Secrets, p.c.secrets...)
		f.Warnings = append(f.Warnings, inFile(p.c.file, inOrder(p.c.warnings))...)
	}
	if len(problems) > 0 {
		return File{}, &Problems{Path: path, List: problems}
	}
	return f, nil
}

func inFile(file string, list []Problem) []Problem {
	for i := range list {
		list[i].File = file
	}
	return list
}

// read judges what each part says for itself. One that is no YAML may have said
// anything, so that nothing is missed then.
func (f *File) read(parts []configFile) []described {
	var all []described
	var service *checker
	whole := true
	for _, p := range parts {
		if p.c.doc == nil {
			whole = false
			continue
		}
		if node, _ := child(p.c.doc, "service"); node != nil && service != nil {
			p.c.add("service", "%s already has a `service` section, and only one file may have it", service.file)
		} else if node != nil {
			service, f.Service = p.c, p.c.service("service", p.raw.Service)
		}
		for i, m := range p.raw.Migrations {
			at := fmt.Sprintf("migrations[%d]", i)
			all = append(all, described{Migration: p.c.migration(at, m), c: p.c, at: at})
		}
	}
	if whole && len(all) == 0 {
		parts[0].c.addMissing("migrations", "a list with one entry per cluster")
	}
	for _, d := range all {
		if whole && d.Approvals > 1 && !f.Service.IdentifiesUsers() {
			d.c.add(d.at+".approvals", "two approvals require individual tokens or logins: set service.users or service.login")
		}
	}
	return all
}

// between refuses two migrations of one cluster, by their names and trees.
func between(all []described) {
	for i, m := range all {
		for _, other := range all[:i] {
			first := other.seenFrom(m, other.at)
			if m.Name != "" && m.Name == other.Name {
				m.c.add(m.at+".name", "%q is already the name of %s", m.Name, first)
			}
			a, errA := zkconnect.Parse(m.ZooKeeper.Connect)
			b, errB := zkconnect.Parse(other.ZooKeeper.Connect)
			if errA == nil && errB == nil && a.Overlaps(b) {
				m.c.add(m.at+".zookeeper.connect", "the same ZooKeeper ensemble and chroot as %s: a cluster can have only one migration", first)
			}
		}
	}
}

// places refuses two nodes in one place, within a migration or between two.
func places(all []described) {
	type owner struct {
		of   described
		at   string // its entry, perhaps with others
		node cluster.Node
	}
	taken := map[string]owner{}
	for _, m := range all {
		seen := map[int32]bool{}
		for i, n := range m.Nodes {
			if seen[n.ID] { // a problem already, of which the same places only follow
				continue
			}
			seen[n.ID] = true
			at := m.c.nodesAt[m.at][i]
			for _, p := range placesOf(n) {
				first, ok := taken[p.name]
				if !ok {
					taken[p.name] = owner{m, at, n.Node}
					continue
				}
				name := first.at
				if first.of.c.isRangePath(first.at) {
					name += " (" + first.node.Name() + ")"
				}
				hint := ""
				if p.key != "port" && n.Access.IsLocal() && n.Host != first.node.Host {
					hint = ", because access: {kind: local} means this host: write {kind: ssh} if they are on other hosts"
				}
				m.c.add(m.c.nearest(at, p.key), "%s is already used by %s, and two nodes cannot share it%s", p.name, first.of.seenFrom(m, name), hint)
			}
		}
	}
}

// nodeLocation is something that only one node can have, and the key that says it.
type nodeLocation struct{ key, name string }

// placesOf are the properties file, a controller's address and the log folders.
// Through local access every node is on this machine, whatever its host says.
func placesOf(n Node) []nodeLocation {
	machine := n.Machine() + ":"
	if n.Access.IsLocal() {
		machine = ""
	} else if inside := n.Access.Container(); inside != "" { // two of one host have the same paths
		machine += inside + ":"
	}
	if p := n.Access.Pod; n.Access.IsPod() {
		return []nodeLocation{{"access", fmt.Sprintf("the pod %s (%s)", p.Name, strings.Join(p.clusterFlags(), " "))}}
	}
	var out []nodeLocation
	if n.Properties != "" && !placeholder.MatchString(n.Properties) { // one that is unknown is a problem already
		out = append(out, nodeLocation{"properties", "the file " + machine + n.Properties})
	}
	switch d := n.Deliver; {
	case d == nil:
	case d.EnvFile != "":
		out = append(out, nodeLocation{"deliver", "the file " + machine + d.EnvFile})
	case d.Service != "":
		out = append(out, nodeLocation{"deliver", "the service " + d.Service + " of " + machine + d.Override})
	}
	if n.Role == cluster.Controller && n.Host != "" {
		out = append(out, nodeLocation{"port", fmt.Sprintf("the address %s:%d", n.Host, n.Port)})
	}
	for i, dir := range n.LogDirs {
		if !slices.Contains(n.LogDirs[:i], dir) {
			out = append(out, nodeLocation{"log_dirs", "the directory " + machine + dir})
		}
	}
	return out
}

// nearest is the node's own key when it has one, else the node.
func (c *checker) nearest(at, key string) string {
	l1, c1 := position(c.doc, at)
	if l2, c2 := position(c.doc, at+"."+key); l1 != l2 || c1 != c2 {
		return at + "." + key
	}
	return at
}
