package config

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// The kinds of access. Nobody else names one as text; what is true of a kind is
// asked of Access.
const (
	Local   = "local"
	OverSSH = "ssh"
	Wrapper = "wrapper"
	Manual  = "manual"

	Kubernetes = "kubernetes"
)

// accessKind is what is true of one kind of access. A new kind is a row of ways, its
// opener in internal/remote and its part of docs/nodes.md.
type accessKind struct {
	kind string
	keys []string                    // of access in migrations.yaml, besides kind
	read func(accessReader, *Access) // what these keys say; nil: nothing more

	here    bool // every such node is on the machine where migrator runs
	afar    bool // its files are reached by commands that run elsewhere
	byHand  bool // a person drives it: nothing is run or written there
	managed bool // its commands reach the machine's own systemd
	alone   bool // its commands see the processes and files of a container of its own
	blurred bool // where the way itself fails, that looks like the command's own exit

	// before is what a person types before a node's command; nil: nothing. With
	// shell the command is read by a shell behind it.
	before func(Access) []string
	shell  bool
}

var ways = []accessKind{
	{kind: Local, here: true, managed: true},
	{kind: OverSSH, keys: []string{"address", "user", "port", "key_file", "passphrase", "known_hosts", "config", "jump", "become", "max_connections"}, read: accessReader.ssh,
		afar: true, managed: true, before: sshLine, shell: true},
	{kind: Wrapper, keys: []string{"argv"}, read: accessReader.wrapper,
		afar: true, alone: true, blurred: true, before: func(a Access) []string { return a.Argv }},
	{kind: Kubernetes, keys: []string{"namespace", "pod", "container", "context", "kubeconfig"}, read: accessReader.kubernetes,
		afar: true, alone: true, before: podLine},
	{kind: Manual, keys: []string{"files"}, read: accessReader.manual, byHand: true},
}

// Kinds are those that access can have.
func Kinds() []string {
	var out []string
	for _, w := range ways {
		out = append(out, w.kind)
	}
	return out
}

// AccessKindList is them in a sentence: a, b or c.
func AccessKindList() string { return oneOf(Kinds()) }

// way is the zero way for a kind that does not exist.
func (a Access) way() accessKind {
	i := slices.IndexFunc(ways, func(w accessKind) bool { return w.kind == a.Kind })
	if i < 0 {
		return accessKind{}
	}
	return ways[i]
}

// IsManual says that a person drives the node: nothing is run or written there, and
// its files are read from copies.
func (a Access) IsManual() bool { return a.way().byHand }

// IsLocal says that the node is on the machine where migrator runs, whatever its
// host is called.
func (a Access) IsLocal() bool { return a.way().here }

// IsRemote says that the node's files are reached by commands that run elsewhere.
func (a Access) IsRemote() bool { return a.way().afar }

// Container is what leads into the container whose processes and files the node's
// commands see, for telling it from others; empty where they see a whole machine.
func (a Access) Container() string {
	if w := a.way(); w.alone {
		return strings.Join(w.before(a), " ")
	}
	return ""
}

// Machine names the machine that the node's commands reach, for telling it from
// others: behind a gateway, several answer under one name.
func (n Node) Machine() string {
	switch {
	case n.Access.Host == "":
		return n.Host
	case n.Access.SSH.Port == 0:
		return n.Access.Host
	}
	return net.JoinHostPort(n.Access.Host, strconv.Itoa(n.Access.SSH.Port))
}

// Blurred says that an exit code may be the way's own: it counts only if another
// command comes through right after it.
func (a Access) Blurred() bool { return a.way().blurred }

// Typed is how a person gives a node's command on the machine where migrator
// runs. quote makes one line of an argv, for a shell.
func (a Access) Typed(argv []string, quote func([]string) string) string {
	w := a.way()
	if w.before == nil {
		return quote(argv)
	}
	argv = slices.Concat(a.SSH.Become, argv)
	if w.shell {
		argv = []string{quote(argv)}
	}
	return quote(slices.Concat(w.before(a), argv))
}

// sshLine is the ssh command line that logs in as migrator does.
func sshLine(a Access) []string {
	argv := []string{"ssh"}
	for _, option := range []struct{ flag, value string }{{"-F", a.SSH.Config}, {"-i", a.SSH.KeyFile}, {"-J", a.SSH.Jump}} {
		if option.value != "" {
			argv = append(argv, option.flag, option.value)
		}
	}
	if a.SSH.Port != 0 {
		argv = append(argv, "-p", fmt.Sprint(a.SSH.Port))
	}
	if a.SSH.KnownHosts != "" {
		argv = append(argv, "-o", "UserKnownHostsFile="+a.SSH.KnownHosts)
	}
	if a.SSH.User != "" {
		return append(argv, a.SSH.User+"@"+a.Host)
	}
	return append(argv, a.Host)
}
