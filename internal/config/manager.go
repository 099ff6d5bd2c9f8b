package config

import (
	"path"
	"slices"
	"strings"
)

// Manager is what starts and stops a node on its machine, as its commands show.
// It can be asked what a command alone does not say: as whom the node runs, and
// whether it comes back after a reboot.
type Manager struct {
	Kind    string   // systemd | docker
	Program []string // what its commands begin with, such as [sudo, -n, systemctl]
	Unit    string   // the unit or the container
}

// Manager reads the start command; ok is false where it names none that is known.
func (n Node) Manager() (m Manager, ok bool) {
	argv := n.Commands.Start
	at := slices.IndexFunc(argv, func(a string) bool { return ManagerKind(a) != "" })
	if at < 0 {
		return Manager{}, false
	}
	verb := slices.Index(argv[at:], "start")
	if verb < 1 || slices.Contains(argv[at:at+verb], "compose") { // a service is not a container's name
		return Manager{}, false
	}
	// An option may have an argument of its own only before the verb.
	units := slices.DeleteFunc(slices.Clone(argv[at+verb+1:]), func(a string) bool { return strings.HasPrefix(a, "-") })
	if len(units) != 1 {
		return Manager{}, false
	}
	return Manager{Kind: ManagerKind(argv[at]), Program: slices.Clone(argv[:at+verb]), Unit: units[0]}, true
}

// Unit is the systemd unit of the machine that the node's commands reach, with its
// suffix. None where they may lead on to another machine, or to a user's own manager.
func (n Node) Unit() (string, bool) {
	m, ok := n.Manager()
	if !ok || m.Kind != "systemd" || !n.Access.way().managed {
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

// targetsOtherHost is an option such as --host=b1, -M box or --user, however short.
func targetsOtherHost(option string) bool {
	if long, ok := strings.CutPrefix(option, "--"); ok {
		return strings.HasPrefix(long, "h") || strings.HasPrefix(long, "m") || strings.HasPrefix(long, "u")
	}
	return strings.HasPrefix(option, "-") && strings.ContainsAny(option, "HM")
}

// Command is an argv for the manager.
func (m Manager) Command(arguments ...string) []string {
	return append(slices.Clone(m.Program), arguments...)
}

// Stops says whether a stop command goes through the manager, whose time limit and
// word that the node is to stay down count only then.
func (m Manager) Stops(argv []string) bool {
	return slices.Contains(argv, "stop") && slices.ContainsFunc(argv, func(a string) bool { return ManagerKind(a) == m.Kind })
}

// Bare is the manager without sudo or doas before it, which a question may not
// need where they allow only some commands; ok is false where there is none.
func (m Manager) Bare() (bare Manager, ok bool) {
	at := slices.IndexFunc(m.Program, func(a string) bool { return ManagerKind(a) != "" })
	if at < 1 || !slices.Contains([]string{"sudo", "doas"}, path.Base(m.Program[0])) {
		return m, false
	}
	m.Program = m.Program[at:]
	return m, true
}

// Enable is the argv after which the node comes back after a reboot; nil where
// none is known. podman can change it only since 5.1, and leaves the start to a unit.
func (m Manager) Enable() []string { return m.bootCommand("enable", "unless-stopped") }

// Disable is the argv after which it stays off.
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

// Podman tells it from docker, whose commands it takes.
func (m Manager) Podman() bool {
	return slices.ContainsFunc(m.Program, func(a string) bool { return path.Base(a) == "podman" })
}

// ManagerKind is that of the manager that a program speaks to; "" for any other program.
func ManagerKind(program string) string {
	switch path.Base(program) {
	case "systemctl":
		return "systemd"
	case "docker", "podman":
		return "docker"
	}
	return ""
}

// ContainerPrefix runs a command in the container that the node's host manages; nil if it has none.
func (n Node) ContainerPrefix() []string {
	if n.Composed() {
		return n.Deliver.ComposeCommand("exec", "-T", n.Deliver.Service)
	}
	if m, ok := n.Manager(); ok && m.Kind == "docker" {
		return m.Command("exec", "-i", m.Unit)
	}
	return nil
}
