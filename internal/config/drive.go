package config

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/homedir"
	"migrator/internal/kafka/cluster"
)

// source answers where a node's setting comes from: its own key, or the
// defaults of its role.
type source struct {
	c          *checker
	nodeAt     string
	defaultsAt string
	own        rawSettings
	common     rawSettings
}

func (s source) text(key string, of func(rawSettings) text) (string, text) {
	if t := of(s.own); t.set {
		return s.nodeAt + "." + key, t
	}
	if t := of(s.common); t.set {
		return s.defaultsAt + "." + key, t
	}
	return s.nodeAt + "." + key, text{}
}

func (s source) texts(key string, of func(rawSettings) texts) (string, texts) {
	if t := of(s.own); t.set {
		return s.nodeAt + "." + key, t
	}
	if t := of(s.common); t.set {
		return s.defaultsAt + "." + key, t
	}
	return s.nodeAt + "." + key, texts{}
}

// drive reads how a node is reached, where its files are and what starts it.
func (c *checker) drive(s source, n *Node, m Migration) {
	c.judged = s.nodeAt
	defer func() { c.judged = "" }()
	c.access(s, n)
	in := filler{c: c, node: n, nodeAt: s.nodeAt}
	at, raw := s.text("properties", func(r rawSettings) text { return r.Properties })
	if v, ok := c.required(at, raw, "the path of the node's .properties file"); ok {
		n.Properties = c.absolute(at, in.fill(at, v))
	}
	in.propertiesKnown = true
	c.deliver(s, in, n)
	c.logs(s, in, n, m)
	c.logDirs(s, in, n, m)
	c.user(s, in, n)
	c.jaasFile(s, in, n)
	c.settings(s, in, n)
	c.commands(s, in, n, m)
	c.folders(s, n)
	c.software(s, in, n, m)
	c.deliverable(s, *n, m)
	c.pod(s, n)
}

// logs takes a list of absolute paths, one argv that follows the log, or none.
func (c *checker) logs(s source, in filler, n *Node, m Migration) {
	at, raw := s.texts("logs", func(r rawSettings) texts { return r.Logs })
	const say = "a list of absolute paths, one command such as [journalctl, -u, kafka, -o, cat, -f, -n, \"0\"], or none"
	switch {
	case !raw.set && n.Access.IsPod():
		n.Logs.Argv = []string{PodLogs, "--tail=0"}
		return
	case !raw.set && n.Composed():
		n.Logs.Argv = composeLogs(n.Deliver)
		return
	case !raw.set && m.QuorumOnly:
		n.Logs.None = true
		return
	case !raw.set:
		c.addMissing(at, "%s", say)
		return
	case raw.one != nil && (folded(raw.one.value) == "none" || no(raw.one.value)):
		n.Logs.None = true
		return
	case raw.one != nil && !slices.ContainsFunc(raw.listed().items, func(file text) bool { return file.value[0] != '/' || strings.Contains(file.value, " ") }):
		raw = raw.listed()
	}
	entries, ok := c.argvList(at, raw, say)
	if !ok {
		return
	}
	entries = in.fillAll(at, entries)
	absolute := 0
	for _, e := range entries {
		if strings.HasPrefix(e, "/") {
			absolute++
		}
	}
	switch {
	case len(entries) == 0 || entries[0] == "":
		c.add(at, "empty: write %s", say)
	case absolute == len(entries):
		for i, e := range entries {
			here := fmt.Sprintf("%s[%d]", at, i)
			if c.filled(here, e); strings.ContainsAny(e, "*?") || strings.HasSuffix(e, "/") {
				c.warn(here, "%s is treated as a single file name, without wildcards: list each file, such as server.log", e)
			}
		}
		n.Logs.Files = entries
	case len(entries) == 1 || strings.HasSuffix(entries[0], ".log"):
		c.add(at, "neither absolute paths nor a command with arguments: write %s", say)
	case n.Access.IsManual():
		c.add(at, "a log command cannot run on %s, which has manual access: list log files whose copies you provide, or write none", s.nodeAt)
	default:
		n.Logs.Argv = entries
	}
}

func (c *checker) logDirs(s source, in filler, n *Node, m Migration) {
	at, raw := s.texts("log_dirs", func(r rawSettings) texts { return r.LogDirs })
	dirs, ok := c.list(at, raw.listed(), "[/var/lib/kafka/metadata]")
	if n.Role == cluster.Controller && !m.QuorumOnly && (!raw.set || ok && len(dirs) == 0) {
		c.addMissing(at, "the directories that `format` writes to and a revert archives")
	}
	for i, d := range in.fillAll(at, dirs) {
		here := fmt.Sprintf("%s[%d]", at, i)
		d = c.absolute(here, d)
		if slices.Contains(n.LogDirs, d) {
			c.add(here, "%s is listed twice", d)
		}
		n.LogDirs = append(n.LogDirs, d)
	}
}

// accountPattern is a user or group by name or number. chown gets it as an argument.
var accountPattern = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.@\\-]*\$?(:[A-Za-z0-9_][A-Za-z0-9_.@\\-]*)?$`)

func (c *checker) user(s source, in filler, n *Node) {
	at, raw := s.text("user", func(r rawSettings) text { return r.User })
	v, ok := c.scalar(at, raw)
	if !ok {
		return
	}
	if n.User = in.fill(at, v); !accountPattern.MatchString(n.User) {
		c.add(at, "%q is not a valid user: write the name or numeric ID that the node runs as, such as kafka, or kafka:kafka to include the group", n.User)
	}
}

// absolute notes a relative path on a node; it would depend on where the service started.
func (c *checker) absolute(at, file string) string {
	if strings.HasPrefix(file, "~") {
		c.add(at, "%q: the meaning of ~ depends on the user on the node: write an absolute path, such as /home/kafka%s", file, strings.TrimLeft(file, "~"))
		return file
	}
	return c.whole(at, file, "/etc/kafka/")
}

// here is absolute for a file on the service's machine, where ~ is its user's home.
func (c *checker) here(at, file string) string {
	whole, err := homedir.Path(file)
	c.paths = append(c.paths, [2]string{file, whole})
	if !strings.HasPrefix(file, "~") {
		return c.whole(at, file, "/etc/migrator/")
	}
	if err != nil {
		c.add(at, "%v", err)
	}
	return whole
}

func (c *checker) whole(at, file, folder string) string {
	if !strings.HasPrefix(file, "/") || strings.ContainsRune(file, 0) {
		c.add(at, "%q is not an absolute path: start it with /, such as %s%s", file, folder, path.Base(strings.ReplaceAll(file, `\`, "/")))
	}
	return file
}

// localPath reads an optional path on the service's host.
func (c *checker) localPath(at string, raw text) string {
	if v, ok := c.scalar(at, raw); ok {
		return c.here(at, v)
	}
	return ""
}

// pathOnNode reads an optional path on a node, and fills in its placeholders.
func (c *checker) pathOnNode(at string, raw text, in filler) string {
	if v, ok := c.scalar(at, raw); ok {
		return c.absolute(at, in.fill(at, v))
	}
	return ""
}
