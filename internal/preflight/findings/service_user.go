package findings

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// Use is a type of access that a node's service user needs to a path.
type Use string

// Types of access.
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

// Tried is the result of testing a Usage as the service user. Denied is the path at which access
// failed, or empty on success.
type Tried struct {
	Usage
	Denied string
}

// Usages returns the paths that a node needs: the directory of its properties file, the files that
// its configs refer to, and its log directories. Other checks report missing files.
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

// checkDeniedReads reports unreadable files, which put the node into a crash loop.
func checkDeniedReads(l *look) {
	l.reportDenied(func(u Use) bool { return u != Write }, func(user string, t Tried) string {
		if t.Use == Enter {
			return "Let " + user + " traverse the directory: run " + cmdline.New("chmod o+x -- %v", t.Path).Code() + ", or assign the directory to one of that user's groups."
		}
		return "Let " + user + " read the file: chgrp it to one of that user's groups, run " + cmdline.New("chmod g+r -- %v", t.Path).Code() + ", and allow the user to traverse the parent directories."
	})
}

var deniedWrites = row{Row{Code: "MIG398", Severity: Warn, Title: "A node's service user cannot write to a log directory or its parent.",
	Why: "Unless that user owns the directory, the node exits at its next start (AccessDeniedException).", Reference: "systemd.exec(5), User="}, checkDeniedWrites}

func checkDeniedWrites(l *look) {
	l.reportDenied(func(u Use) bool { return u == Write }, func(user string, t Tried) string {
		return "Create the directory with that user as its owner: " + cmdline.New("install -d -o %v -- %v", user, t.Path).String()
	})
}

func (l *look) reportDenied(include func(Use) bool, fix func(user string, t Tried) string) {
	for _, n := range l.s.Migration.Nodes {
		m := l.s.Machines[n.ID]
		user, _ := m.RunsAs()
		tried, _ := m.Tried.Get()
		for _, t := range tried {
			if t.Denied != "" && include(t.Use) {
				l.about(n).found(n.Name()+" "+t.Path, fmt.Sprintf("its user %s has no permission to %s %s (%s)", user, t.Use, t.Denied, t.For), fix(user, t))
			}
		}
	}
}

var untriedUses = row{Row{Code: "MIG399", Severity: Warn, Title: "The file permissions of a node's service user could not be tested.",
	Why: "A missing permission would show only when the node fails to start.", Reference: "systemd.exec(5), User="}, checkUntestedPermissions}

// checkUntestedPermissions is a separate warning, so that a missing tool on a node does not block
// the migration. It skips root, which has all permissions, and managers other than systemd, whose
// user is unknown.
func checkUntestedPermissions(l *look) {
	unchecked := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		m := l.s.Machines[n.ID]
		if _, ok := m.RunsAs(); ok && !m.Tried.Known() {
			unchecked[m.Tried.Cause()] = append(unchecked[m.Tried.Cause()], n)
		}
	}
	l.unsureOnNodes("the service user", unchecked,
		"Allow migrator to run commands as that user: it needs root (with SSH access, become: [sudo, -n]), and runuser, setpriv, su or sudo on the node. Alternatively, check manually that the user can read the node's keystores and write to its log directories.")
}

func (u Unit) runsAsRoot() bool { return u.User == "" || u.User == "root" || u.User == "0" }

// RunsAs returns the node's service user. ok is false if the user is root or unknown.
func (m Machine) RunsAs() (user string, ok bool) {
	managed, _ := m.Managed.Get()
	if managed.Unit == nil || managed.Unit.runsAsRoot() || managed.Unit.Load != "loaded" {
		return "", false
	}
	return managed.Unit.User, true
}
