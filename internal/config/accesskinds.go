package config

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
)

// Access kinds. Other code must not repeat these strings, and should query a kind's properties
// through the methods of Access.
const (
	Local   = "local"
	OverSSH = "ssh"
	Wrapper = "wrapper"
	Manual  = "manual"

	Kubernetes = "kubernetes"
)

// accessKind describes one access method. A new kind needs an entry in accessKinds, an opener in
// internal/remote and a section in docs/nodes.md.
type accessKind struct {
	kind string
	keys []string                    // valid keys under access, in addition to kind
	read func(accessReader, *Access) // parses those keys; nil if there are none

	local         bool // the node is on migrator's host
	remote        bool // files are accessed through remote commands
	manual        bool // an operator manages the node; migrator runs and writes nothing there
	hostSystemd   bool // commands reach the host's systemd
	inContainer   bool // commands see only the processes and files of the node's container
	ambiguousExit bool // a transport failure is indistinguishable from the command's exit code

	// prefix returns the arguments that an operator types before a node's command; it is nil if
	// there are none. If shell is set, a remote shell parses the command.
	prefix func(Access) []string
	shell  bool
}

var accessKinds = []accessKind{
	{kind: Local, local: true, hostSystemd: true},
	{kind: OverSSH, keys: []string{"address", "user", "port", "key_file", "passphrase", "known_hosts", "config", "jump", "become", "max_connections"}, read: accessReader.ssh,
		remote: true, hostSystemd: true, prefix: sshLine, shell: true},
	{kind: Wrapper, keys: []string{"argv"}, read: accessReader.wrapper,
		remote: true, inContainer: true, ambiguousExit: true, prefix: func(a Access) []string { return a.Argv }},
	{kind: Kubernetes, keys: []string{"namespace", "pod", "container", "context", "kubeconfig"}, read: accessReader.kubernetes,
		remote: true, inContainer: true, prefix: podLine},
	{kind: Manual, keys: []string{"files"}, read: accessReader.manual, manual: true},
}

// Kinds returns the valid values of access.kind.
func Kinds() []string {
	var out []string
	for _, k := range accessKinds {
		out = append(out, k.kind)
	}
	return out
}

// AccessKindList formats the access kinds for a message: "a, b or c".
func AccessKindList() string { return oneOf(Kinds()) }

// way returns the accessKinds entry for a.Kind, or the zero value if the kind is unknown.
func (a Access) way() accessKind {
	i := slices.IndexFunc(accessKinds, func(k accessKind) bool { return k.kind == a.Kind })
	if i < 0 {
		return accessKind{}
	}
	return accessKinds[i]
}

// IsManual reports whether an operator manages the node. migrator runs and writes nothing on such a
// node, and reads copies of its files.
func (a Access) IsManual() bool { return a.way().manual }

// AcceptsDeliver reports whether `deliver` is valid for a node with this access.
func (a Access) AcceptsDeliver() bool { return !a.IsManual() && !a.IsPod() }

// IsLocal reports whether the node is on migrator's host, regardless of its configured hostname.
func (a Access) IsLocal() bool { return a.way().local }

// IsRemote reports whether the node's files are accessed through remote commands.
func (a Access) IsRemote() bool { return a.way().remote }

// IsSSH reports whether migrator logs in to the host.
func (a Access) IsSSH() bool { return a.Kind == OverSSH }

// Container identifies the container in which the node's commands run by the command prefix that
// enters it. It returns "" if the commands run directly on a host.
func (a Access) Container() string {
	if k := a.way(); k.inContainer {
		return strings.Join(k.prefix(a), " ")
	}
	return ""
}

// Machine identifies the host on which the node's commands run. It includes the SSH port, if set,
// because hosts behind a gateway share one name.
func (n Node) Machine() string {
	switch {
	case n.Access.Host == "":
		return n.Host
	case n.Access.SSH.Port == 0:
		return n.Access.Host
	}
	return net.JoinHostPort(n.Access.Host, strconv.Itoa(n.Access.SSH.Port))
}

// Blurred reports whether an exit code may come from the transport instead of the command. Such a
// code is reliable only if another command succeeds immediately afterward.
func (a Access) Blurred() bool { return a.way().ambiguousExit }

// Typed returns the command line that an operator types on migrator's host to run argv on the node.
// quote joins arguments into a shell command line.
func (a Access) Typed(argv []string, quote func([]string) string) string {
	k := a.way()
	if k.prefix == nil {
		return quote(argv)
	}
	argv = slices.Concat(a.SSH.Become, argv)
	if k.shell {
		argv = []string{quote(argv)}
	}
	return quote(slices.Concat(k.prefix(a), argv))
}

// sshLine returns an ssh command line that logs in as migrator does.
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
