package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
)

// Managed is a node's state as its service manager reports it. Only one field is set.
type Managed struct {
	Unit      *Unit
	Container *Container
}

// Unit contains the properties of a unit as systemd reports them.
type Unit struct {
	Load     string   // loaded, masked, not-found
	File     string   // enabled, disabled, static; empty if there is no unit file
	WantedBy []string // units that want or require this unit
	User     string   // empty means root
	Group    string
	Restart  string
	KillMode string
	// Clean lists the exit codes that count as success (SuccessExitStatus). Final lists those that
	// prevent a restart (RestartPreventExitStatus).
	Clean, Final []string
	Stops        []string // the ExecStop commands, one line each
	Reads        string   // the properties file in ExecStart; empty if none is found
	Options      []string // the names of the -D options in Environment and ExecStart
}

// Container contains the properties of a container as Docker or Podman reports them.
type Container struct {
	User    string // empty means the image's default, usually root
	Restart string // no, always, unless-stopped, on-failure; empty means no
	Running bool
	// OwnAddress is true if peers connect to the container's own IP address instead of a host port.
	// That address exists only while the container runs.
	OwnAddress bool
	Mounts     []Mount
}

// Mount maps a host directory to its path in a container.
type Mount struct{ Outside, Inside string }

// ManagerOf infers a node's service manager from its start command, or else from its stop command.
// It returns false for a manual node, whose manager cannot be queried.
func ManagerOf(n config.Node) (config.Manager, bool) {
	if n.Access.IsManual() {
		return config.Manager{}, false
	}
	if m, ok := n.Manager(); ok {
		return m, true
	}
	argv := slices.Clone(n.Commands.Stop)
	if i := slices.Index(argv, "stop"); i > 0 {
		argv[i] = "start"
	}
	n.Commands.Start = argv
	return n.Manager()
}

// formatManagerCommand formats a service manager command for an operator to run.
func formatManagerCommand(m config.Manager, arguments ...string) string {
	return cmdline.Join(m.Command(arguments...))
}

// eachManaged calls check for each node whose service manager is known and responded. If remedy is
// set, it reports the managers that did not respond, grouped by cause.
func (l *look) eachManaged(nodes []config.Node, remedy string, check func(config.Node, config.Manager, Managed)) {
	unchecked := map[string][]config.Node{}
	for _, n := range nodes {
		m, ok := ManagerOf(n)
		if !ok {
			continue
		}
		f := l.s.Machines[n.ID].Managed
		if managed, ok := f.Get(); ok {
			check(n, m, managed)
		} else if remedy != "" && !l.unreachable(n) {
			unchecked[f.Cause()] = append(unchecked[f.Cause()], n)
		}
	}
	l.unsureOnNodes("the service manager", unchecked, remedy)
}

// isWantedAtBoot reports whether another unit may start this unit at boot.
func (u Unit) isWantedAtBoot() bool {
	return len(u.WantedBy) > 0 && !strings.HasSuffix(u.File, "-runtime") && u.File != "transient"
}

func (c Container) policy() string { return cmp.Or(c.Restart, "no") }
