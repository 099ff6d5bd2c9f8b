package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/config"
)

// Managed is what the service manager of a machine says of a node: one of both.
type Managed struct {
	Unit      *Unit
	Container *Container
}

// Unit is what systemd says of a unit, in its own words.
type Unit struct {
	Load     string   // loaded, masked, not-found
	File     string   // enabled, disabled, static; empty where there is no file
	WantedBy []string // units that start it with themselves
	User     string   // empty: root
	Group    string
	Restart  string
	KillMode string
	// Clean and Final are exit codes that count as success, and after which systemd
	// never starts the unit again.
	Clean, Final []string
	Stops        []string // what ExecStop runs, each on one line
	Reads        string   // the properties file that ExecStart names; empty where none is seen
}

// Container is what docker or podman says of a container.
type Container struct {
	User    string // empty: the image's own, mostly root
	Restart string // no, always, unless-stopped, on-failure; empty is no
	Running bool
	// OwnAddress: others call it by an address that is there only while it runs, not by a
	// port of the machine.
	OwnAddress bool
	Mounts     []Mount
}

// Mount is a folder of the machine and its name in a container.
type Mount struct{ Outside, Inside string }

// ManagerOf is what starts and stops a node, by its start command, else by its
// stop command. Of a node that a person drives nobody can ask.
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

// typed is a command for the node's manager as a person types it.
func typed(m config.Manager, arguments ...string) string {
	return strings.Join(m.Command(arguments...), " ")
}

// eachManaged goes over the nodes whose manager is known and answered. With how,
// those that did not answer are noted: often one cause for all.
func (l *look) eachManaged(nodes []config.Node, how string, judge func(config.Node, config.Manager, Managed)) {
	unseen := map[string][]config.Node{}
	for _, n := range nodes {
		m, ok := ManagerOf(n)
		if !ok {
			continue
		}
		f := l.s.Machines[n.ID].Managed
		if managed, ok := f.Get(); ok {
			judge(n, m, managed)
		} else if how != "" && !l.unreachable(n) {
			unseen[f.Cause()] = append(unseen[f.Cause()], n)
		}
	}
	l.unsureOnNodes("the service manager", unseen, how)
}

// wanted says whether something that starts with the machine may start the unit.
func (u Unit) wanted() bool {
	return len(u.WantedBy) > 0 && !strings.HasSuffix(u.File, "-runtime") && u.File != "transient"
}

func (c Container) policy() string { return cmp.Or(c.Restart, "no") }
