package findings

import (
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
)

// Kind is the type of a command's target.
type Kind string

// Kinds of command targets.
const (
	UnitKind      Kind = "unit"      // a systemd unit
	ServiceKind   Kind = "service"   // an init script service, which may also be a unit
	ContainerKind Kind = "container" // a Docker or Podman container
	ComposeKind   Kind = "compose"   // a service in a Compose file
)

// Named is the target that a command starts, stops or queries by name.
type Named struct {
	Key     string
	Kind    Kind
	Program []string // the command prefix, such as [docker, compose, -f, FILE]
	Name    string
}

// NamedIn extracts a command's target. ok is false if the command, such as a custom script, has no
// target that can be verified on the host.
func NamedIn(c Command) (n Named, ok bool) {
	for i, a := range c.Argv {
		rest := c.Argv[i+1:]
		switch {
		case config.ManagerKind(a) == "systemd":
			return parseTarget(c.Key, UnitKind, c.Argv[:i+1], rest, unitVerbs)
		case config.ManagerKind(a) == "docker":
			if at := slices.Index(rest, "compose"); at >= 0 {
				return parseTarget(c.Key, ComposeKind, c.Argv[:i+2+at], rest[at+1:], containerVerbs)
			}
			return parseTarget(c.Key, ContainerKind, c.Argv[:i+1], rest, containerVerbs)
		case path.Base(a) == "docker-compose":
			return parseTarget(c.Key, ComposeKind, c.Argv[:i+1], rest, containerVerbs)
		case slices.Contains([]string{"service", "rc-service"}, path.Base(a)) && len(rest) == 2 && !strings.HasPrefix(rest[0], "-"):
			return Named{Key: c.Key, Kind: ServiceKind, Name: rest[0]}, true
		}
	}
	return Named{}, false
}

var (
	unitVerbs      = []string{"start", "stop", "restart", "is-active", "status", "kill", "enable", "disable"}
	containerVerbs = []string{"start", "stop", "restart", "kill", "update", "top"}
)

// parseTarget extracts the name that follows a verb. Options before the verb belong to the program.
// Options after it may take values, so the name is the last argument.
func parseTarget(key string, kind Kind, program, rest, verbs []string) (Named, bool) {
	verb := slices.IndexFunc(rest, func(a string) bool { return slices.Contains(verbs, a) })
	if verb < 0 || verb == len(rest)-1 {
		return Named{}, false
	}
	name := rest[len(rest)-1]
	if strings.HasPrefix(name, "-") || strings.ContainsAny(name, "*{") {
		return Named{}, false
	}
	return Named{Key: key, Kind: kind, Program: slices.Concat(program, rest[:verb]), Name: name}, true
}

// NamesBeside returns the targets of a node's commands, except the one that the service manager
// query already covers. Otherwise, a typo in `running` or `stop` would show only when the node is
// down.
func NamesBeside(n config.Node) []Named {
	m, managed := startManager(n)
	var out []Named
	for _, c := range CommandsOf(n) {
		named, ok := NamedIn(c)
		covered := managed && strings.TrimSuffix(named.Name, ".service") == strings.TrimSuffix(m.Unit, ".service") && (named.Kind == UnitKind || named.Kind == ContainerKind)
		if ok && !covered {
			out = append(out, named)
		}
	}
	return out
}
