package config

import (
	"path"
	"slices"
	"strings"
)

// Manager is the service manager or container runtime that starts and stops a node, as inferred
// from the node's commands. It can be queried for the user that the node runs as, and for whether
// the node starts at boot.
type Manager struct {
	Kind    string   // systemd | docker
	Program []string // command prefix, such as [sudo, -n, systemctl]
	Unit    string   // the unit or the container
}

// Manager infers the manager from the start command. ok is false if the command uses no known
// manager.
func (n Node) Manager() (m Manager, ok bool) { return ManagerOfCommand(n.Commands.Start, "start") }

// ManagerOfCommand infers the manager from a command that applies the action to one unit.
func ManagerOfCommand(argv []string, action string) (m Manager, ok bool) {
	at := slices.IndexFunc(argv, func(a string) bool { return ManagerKind(a) != "" })
	if at < 0 {
		return Manager{}, false
	}
	verb := slices.Index(argv[at:], action)
	if verb < 1 || slices.Contains(argv[at:at+verb], "compose") { // a Compose service name is not a container name
		return Manager{}, false
	}
	// Options with a separate argument are supported only before the verb.
	units := slices.DeleteFunc(slices.Clone(argv[at+verb+1:]), func(a string) bool { return strings.HasPrefix(a, "-") })
	if len(units) != 1 {
		return Manager{}, false
	}
	return Manager{Kind: ManagerKind(argv[at]), Program: slices.Clone(argv[:at+verb]), Unit: units[0]}, true
}

// Unit returns the node's systemd unit, including the .service suffix. It returns false if the
// start command may target another host or a per-user systemd instance.
func (n Node) Unit() (string, bool) {
	m, ok := n.Manager()
	if !ok || m.Kind != "systemd" || !n.Access.way().hostSystemd {
		return "", false
	}
	systemctl := false
	for i, a := range n.Commands.Start {
		switch {
		case ManagerKind(a) != "":
			systemctl = true
		case !systemctl && i == 0 && (path.Base(a) == "sudo" || path.Base(a) == "doas"):
		case !systemctl && !strings.HasPrefix(a, "-"):
			return "", false
		case systemctl && targetsOtherHost(a):
			return "", false
		}
	}
	if path.Ext(m.Unit) == ".service" {
		return m.Unit, true
	}
	return m.Unit + ".service", true
}

// targetsOtherHost reports whether option is like --host=b1, -M box or --user, including
// abbreviations.
func targetsOtherHost(option string) bool {
	if long, ok := strings.CutPrefix(option, "--"); ok {
		return strings.HasPrefix(long, "h") || strings.HasPrefix(long, "m") || strings.HasPrefix(long, "u")
	}
	return strings.HasPrefix(option, "-") && strings.ContainsAny(option, "HM")
}

// Command returns the argv that invokes the manager with the given arguments.
func (m Manager) Command(arguments ...string) []string {
	return append(slices.Clone(m.Program), arguments...)
}

// Stops reports whether a stop command goes through the manager. Only then does the manager apply
// its stop timeout and know that the node must stay stopped.
func (m Manager) Stops(argv []string) bool {
	return slices.Contains(argv, "stop") && slices.ContainsFunc(argv, func(a string) bool { return ManagerKind(a) == m.Kind })
}

// Bare returns the manager without its sudo or doas prefix. Those may allow only certain commands,
// and a query may not need privileges. ok is false if there is no such prefix.
func (m Manager) Bare() (bare Manager, ok bool) {
	at := slices.IndexFunc(m.Program, func(a string) bool { return ManagerKind(a) != "" })
	if at < 1 || !slices.Contains([]string{"sudo", "doas"}, path.Base(m.Program[0])) {
		return m, false
	}
	m.Program = m.Program[at:]
	return m, true
}

// Enable returns the command that makes the node start at boot, or nil if none is known. Podman can
// update the restart policy only since 5.1, and relies on a systemd unit at boot.
func (m Manager) Enable() []string { return m.bootCommand("enable", "unless-stopped") }

// Disable returns the command that prevents the node from starting at boot.
func (m Manager) Disable() []string { return m.bootCommand("disable", "no") }

func (m Manager) bootCommand(verb, policy string) []string {
	switch {
	case m.Kind == "systemd":
		return m.Command(verb, m.Unit)
	case m.Podman():
		return nil
	default:
		return m.Command("update", "--restart="+policy, m.Unit)
	}
}

// Podman reports whether the manager is Podman, which accepts Docker's commands.
func (m Manager) Podman() bool {
	return slices.ContainsFunc(m.Program, func(a string) bool { return path.Base(a) == "podman" })
}

// ManagerKind returns the kind of manager that program controls, or "" for any other program.
func ManagerKind(program string) string {
	switch path.Base(program) {
	case "systemctl":
		return "systemd"
	case "docker", "podman":
		return "docker"
	}
	return ""
}

// ContainerPrefix returns the prefix that runs a command in the node's container from its host, or
// nil if the node has no such container.
func (n Node) ContainerPrefix() []string {
	if n.Composed() {
		return n.Deliver.ComposeCommand("exec", "-T", n.Deliver.Service)
	}
	if m, ok := n.Manager(); ok && m.Kind == "docker" {
		return m.Command("exec", "-i", m.Unit)
	}
	return nil
}
