package findings

import (
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
)

// Kind of what a command names.
type Kind string

// Kinds.
const (
	UnitKind      Kind = "unit"      // of systemd
	ServiceKind   Kind = "service"   // of init scripts, which may be units too
	ContainerKind Kind = "container" // of docker or podman
	ComposeKind   Kind = "compose"   // a service of a compose file
)

// Named is what a command starts, stops or asks for by its name.
type Named struct {
	Key     string
	Kind    Kind
	Program []string // what leads to it, such as [docker, compose, -f, FILE]
	Name    string
}

// NamedIn reads it off a command; ok is false where the command names nothing that its
// machine could be asked for, as scripts of one's own do.
func NamedIn(c Command) (n Named, ok bool) {
	for i, a := range c.Argv {
		rest := c.Argv[i+1:]
		switch {
		case config.ManagerKind(a) == "systemd":
			return after(c.Key, UnitKind, c.Argv[:i+1], rest, unitVerbs)
		case config.ManagerKind(a) == "docker":
			if at := slices.Index(rest, "compose"); at >= 0 {
				return after(c.Key, ComposeKind, c.Argv[:i+2+at], rest[at+1:], containerVerbs)
			}
			return after(c.Key, ContainerKind, c.Argv[:i+1], rest, containerVerbs)
		case path.Base(a) == "docker-compose":
			return after(c.Key, ComposeKind, c.Argv[:i+1], rest, containerVerbs)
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

// after is the one name behind a verb. Options before it belong to the program; one
// that stands between them may have a value of its own, so the last word counts.
func after(key string, kind Kind, program, rest, verbs []string) (Named, bool) {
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

// NamesBeside are those of a node's commands that its manager is not asked for anyway:
// a slip of the pen in running or stop shows only when the node is down.
func NamesBeside(n config.Node) []Named {
	m, managed := startedBy(n)
	var out []Named
	for _, c := range CommandsOf(n) {
		named, ok := NamedIn(c)
		asked := managed && strings.TrimSuffix(named.Name, ".service") == strings.TrimSuffix(m.Unit, ".service") && (named.Kind == UnitKind || named.Kind == ContainerKind)
		if ok && !asked {
			out = append(out, named)
		}
	}
	return out
}
