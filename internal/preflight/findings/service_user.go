package findings

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// Use is what a node's service user does with a path.
type Use string

// Uses.
const (
	Enter Use = "enter"
	Read  Use = "read"
	Write Use = "write" // the path, or its nearest parent that exists
)

// Usage is one path that a node's service user must be able to use.
type Usage struct {
	Use  Use
	Path string
	For  string
}

// Tried is a usage that was tried as that user. Denied is where it failed; empty:
// it did not.
type Tried struct {
	Usage
	Denied string
}

// Usages are those of a node: the folder of its properties file, the files that its
// settings name, and its log folders. Files that are not there are others' to say.
func Usages(s Survey, n config.Node) []Usage {
	out := []Usage{{Enter, path.Dir(n.Properties), "properties"}}
	add := func(key, value string) {
		u := Usage{Read, value, key}
		if strings.HasSuffix(key, ".location") && path.IsAbs(value) && !slices.Contains(out, u) {
			out = append(out, u)
		}
	}
	for _, e := range n.Settings {
		add(e.Key, e.Value)
	}
	if n.Role == cluster.Controller {
		for _, f := range FilesNeeded(s, n) {
			add(f.For, f.Path)
		}
	}
	dirs := n.LogDirs
	if len(dirs) == 0 {
		metas, _ := s.Snapshot.Meta[n.ID].Get()
		for _, m := range metas {
			dirs = append(dirs, m.Dir)
		}
	}
	for _, dir := range dirs {
		out = append(out, Usage{Write, dir, "log directory"})
	}
	return out
}

var deniedReads = row{Row{Code: "MIG397", Severity: Block, Kind: gates.Availability, Title: "A node's service user cannot read a file that the node needs.",
	Why: "The node exits at its next start (AccessDeniedException), and its service manager restarts it in a loop.", Reference: "systemd.exec(5), User="}, checkDeniedReads}

// checkDeniedReads: a JVM that cannot read its file dies at each start, over and over.
func checkDeniedReads(l *look) {
	l.denied(func(u Use) bool { return u != Write }, func(user string, t Tried) string {
		if t.Use == Enter {
			return "Let " + user + " traverse the directory: run chmod o+x " + t.Path + ", or assign the directory to one of that user's groups."
		}
		return "Let " + user + " read the file: chgrp it to one of that user's groups, run chmod g+r " + t.Path + ", and allow the user to traverse the parent directories."
	})
}

var deniedWrites = row{Row{Code: "MIG398", Severity: Warn, Title: "A node's service user cannot write to a log directory or its parent.",
	Why: "Unless that user owns the directory, the node exits at its next start (AccessDeniedException).", Reference: "systemd.exec(5), User="}, checkDeniedWrites}

func checkDeniedWrites(l *look) {
	l.denied(func(u Use) bool { return u == Write }, func(user string, t Tried) string {
		return fmt.Sprintf("Create the directory with that user as its owner: install -d -o %s %s", user, t.Path)
	})
}

func (l *look) denied(which func(Use) bool, fix func(user string, t Tried) string) {
	for _, n := range l.s.Migration.Nodes {
		m := l.s.Machines[n.ID]
		user, _ := m.RunsAs()
		tried, _ := m.Tried.Get()
		for _, t := range tried {
			if t.Denied != "" && which(t.Use) {
				l.about(n).found(n.Name()+" "+t.Path, fmt.Sprintf("its user %s has no permission to %s %s (%s)", user, t.Use, t.Denied, t.For), fix(user, t))
			}
		}
	}
}

var untriedUses = row{Row{Code: "MIG399", Severity: Warn, Title: "The file permissions of a node's service user could not be tested.",
	Why: "A missing permission would show only when the node fails to start.", Reference: "systemd.exec(5), User="}, checkUntriedUses}

// checkUntriedUses is a warning of its own: a node that lacks a tool is not kept from
// migrating. Root may do everything, and of other managers nobody knows the user.
func checkUntriedUses(l *look) {
	unseen := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		m := l.s.Machines[n.ID]
		if _, ok := m.RunsAs(); ok && !m.Tried.Known() {
			unseen[m.Tried.Cause()] = append(unseen[m.Tried.Cause()], n)
		}
	}
	l.unsureOnNodes("the service user", unseen,
		"Allow migrator to run commands as that user (become: [sudo, -n] in `access`, and runuser, setpriv, su or sudo on the node). Alternatively, check manually that the user can read the node's keystores and write to its log directories.")
}

func (u Unit) asRoot() bool { return u.User == "" || u.User == "root" || u.User == "0" }

// RunsAs is the user to try as; ok is false for root and where nobody knows.
func (m Machine) RunsAs() (user string, ok bool) {
	managed, _ := m.Managed.Get()
	if managed.Unit == nil || managed.Unit.asRoot() || managed.Unit.Load != "loaded" {
		return "", false
	}
	return managed.Unit.User, true
}
