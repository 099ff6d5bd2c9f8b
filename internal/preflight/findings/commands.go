package findings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// Command is one of a node's commands, by its key in migrations.yaml.
type Command struct {
	Key  string
	Argv []string
}

// processCommands are those under the key `commands`.
func processCommands(c config.Commands) []Command {
	return []Command{{"format", c.Format}, {"start", c.Start}, {"stop", c.Stop}, {"running", c.Running}, {"kill", c.Kill}, {"enable", c.Enable}, {"disable", c.Disable}}
}

// CommandsOf are the commands that migrations.yaml gives a node.
func CommandsOf(n config.Node) []Command {
	all := processCommands(n.Commands)
	for _, s := range n.Software {
		all = append(all, Command{"install of software " + s.Version, s.Install}, Command{"back of software " + s.Version, s.Back})
	}
	if s, _ := n.SoftwareOf(cluster.Bridge); len(s.Install) > 0 {
		all = all[1:] // the program that formats may come with it
	}
	return slices.DeleteFunc(all, func(c Command) bool { return len(c.Argv) == 0 })
}

// Obstacle is what keeps a program from being run.
type Obstacle string

// Obstacles.
const (
	Absent    Obstacle = "absent"
	Denied    Obstacle = "denied"
	Forbidden Obstacle = "forbidden" // by sudo
	Nameless  Obstacle = "nameless"  // what the command names is not there
	Reserved  Obstacle = "reserved"  // systemd takes it from root alone
	Doubtful  Obstacle = "doubtful"  // systemd may take it, if a rule of polkit for this unit says so
)

// Unusable is a program of a command that whoever runs the command cannot run, or,
// in words, what the command names and nobody knows there.
type Unusable struct {
	Key, Program string
	Why          Obstacle
}

// unworkable is the finding of a unit that is not there, which then starts at no boot either.
const unworkable = "MIG387"

var commandsThatFail = row{Row{Code: unworkable, Severity: Block, Kind: gates.Availability, Title: "A command in migrations.yaml cannot run on its node.",
	Why: "The start command first runs after the node has been stopped, so the node would stay down.", Reference: "migrations.yaml, commands"}, checkCommandsThatFail}

// commandFault is one cause, which often is that of many nodes.
type commandFault struct{ seen, fix string }

func checkCommandsThatFail(l *look) {
	nodes := map[commandFault][]config.Node{}
	units := map[commandFault][]string{}
	untried := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		if l.unreachable(n) {
			continue
		}
		programs := l.s.Machines[n.ID].Unusable
		unusable, known := programs.Get()
		if !known && !programs.Begun().IsZero() {
			untried[programs.Cause()] = append(untried[programs.Cause()], n)
		}
		keys := map[Unusable][]string{}
		for _, u := range unusable {
			if u.Why == Doubtful {
				continue // another finding's
			}
			key := u.Key
			if slices.ContainsFunc(processCommands(n.Commands), func(c Command) bool { return c.Key == key }) {
				key = "commands." + key
			}
			u.Key = ""
			keys[u] = append(keys[u], key)
		}
		for u, of := range keys {
			f := u.fault(strings.Join(of, ", "))
			nodes[f] = append(nodes[f], n)
		}
		if f, unit := l.nothingToStart(n); unit != "" {
			nodes[f], units[f] = append(nodes[f], n), append(units[f], unit)
		}
		if f := l.startedWithAnother(n); f.seen != "" {
			nodes[f] = append(nodes[f], n)
		}
	}
	for _, f := range slices.SortedFunc(maps.Keys(nodes), func(a, b commandFault) int { return strings.Compare(a.seen, b.seen) }) {
		seen := f.seen
		if len(units[f]) > 0 {
			slices.Sort(units[f])
			seen += ": " + some(slices.Compact(units[f]))
		}
		l.about(nodes[f]...).found(nodeNames(nodes[f]), seen, f.fix)
	}
	l.unsureOnNodes("the programs", untried, "Allow migrator to run sh on the node, which it uses to find them.")
}

func (u Unusable) fault(keys string) commandFault {
	switch u.Why {
	case Denied:
		return commandFault{fmt.Sprintf("%s: %s exists, but migrator has no permission to run it", keys, u.Program), "Make it executable for the user in `access` (chmod +x), or specify a different program."}
	case Forbidden:
		return commandFault{fmt.Sprintf("%s: sudo requires a password for this command (%s)", keys, u.Program), "Allow exactly this command in sudoers, with NOPASSWD."}
	case Reserved:
		return commandFault{fmt.Sprintf("%s: systemd accepts this command only from root, and migrator is not root on that host", keys), throughSudo}
	case Nameless:
		return commandFault{fmt.Sprintf("%s: %s does not exist", keys, u.Program), "Correct the name in migrations.yaml. To list the existing names, run systemctl list-units --all '*kafka*', docker ps --all, or docker compose config --services."}
	}
	return commandFault{fmt.Sprintf("%s: the program %s was not found", keys, u.Program), "Specify the program's absolute path, as shown by `command -v` on the node, or install it there."}
}

const throughSudo = "Add become: [sudo, -n] to `access`, or put sudo, -n before systemctl in these commands (`running` does not need it). Allow the commands in sudoers with NOPASSWD."

var unverifiedPermissions = row{Row{Code: "MIG369", Severity: Warn, Title: "systemd may not allow migrator to start or stop a node.",
	Why: "The command would fail in the middle of a step, possibly while the node is down.", Reference: "systemctl(1); polkit(8)"}, checkUnverifiedPermissions}

// checkUnverifiedPermissions: only root may ask polkit about a single unit, so that a rule for
// it is seen by nobody else.
func checkUnverifiedPermissions(l *look) {
	var nodes []config.Node
	for _, n := range l.s.Migration.Nodes {
		unusable, _ := l.s.Machines[n.ID].Unusable.Get()
		if slices.ContainsFunc(unusable, func(u Unusable) bool { return u.Why == Doubtful }) {
			nodes = append(nodes, n)
		}
	}
	if len(nodes) > 0 {
		l.about(nodes...).found(nodeNames(nodes), "migrator is not root on that host, and polkit does not allow its user to manage all units", throughSudo+" If a polkit rule allows these units, waive this finding.")
	}
}

// startedBy is the manager that a node's commands go through, and that is asked for it.
func startedBy(n config.Node) (config.Manager, bool) {
	m, ok := n.Manager()
	if !ok && n.Role == cluster.Broker {
		m, ok = ManagerOf(n)
	}
	return m, ok && !n.Access.IsManual()
}

// nothingToStart names the unit or container that a command needs and that is not
// there. A controller's container may be made by its first start.
func (l *look) nothingToStart(n config.Node) (f commandFault, unit string) {
	m, ok := startedBy(n)
	if !ok {
		return commandFault{}, ""
	}
	managed := l.s.Machines[n.ID].Managed
	seen, known := managed.Get()
	cause := strings.ToLower(managed.Cause())
	switch {
	case known && seen.Unit != nil && seen.Unit.Load == "not-found" && n.Role == cluster.Controller:
		return commandFault{"the systemd unit does not exist", "Create a controller unit based on the brokers' unit. `migrator init` generates one next to migrations.yaml (use --out another.yaml if your file exists). Copy it to /etc/systemd/system on each controller host and run systemctl daemon-reload. Alternatively, correct the unit name in migrations.yaml."}, m.Unit
	case known && seen.Unit != nil && seen.Unit.Load == "not-found":
		return commandFault{"the systemd unit does not exist", "Find the unit's name (systemctl list-units --all '*kafka*'), and correct `commands` in migrations.yaml."}, m.Unit
	case known && seen.Unit != nil && seen.Unit.Load == "masked":
		return commandFault{"the unit is masked and cannot be started", "Unmask it on its host (systemctl unmask UNIT)."}, m.Unit
	case !known && (strings.Contains(cause, "no such object") || strings.Contains(cause, "no such container")):
		return commandFault{"the container does not exist", "Find the container's name (docker ps --all) and correct `commands` in migrations.yaml, or create the container with docker create. `migrator init` generates that command for each controller."}, m.Unit
	}
	return commandFault{}, ""
}

// startedWithAnother: what is written into a file that the unit does not read has no
// effect, and a controller without its own dies at once.
func (l *look) startedWithAnother(n config.Node) commandFault {
	m, ok := startedBy(n)
	seen, _ := l.s.Machines[n.ID].Managed.Get()
	if !ok || seen.Unit == nil || seen.Unit.Reads == "" || seen.Unit.Reads == n.Properties {
		return commandFault{}
	}
	return commandFault{fmt.Sprintf("the unit %s starts Kafka with %s, but `properties` in migrations.yaml is %s", m.Unit, seen.Unit.Reads, n.Properties),
		"Use the same path in both places: change `properties` in migrations.yaml, or change the unit's ExecStart and run systemctl daemon-reload."}
}

var wrongRunningCommand = row{Row{Code: "MIG388", Severity: Block, Kind: gates.Availability, Start: true, Title: "The `running` command does not report the node's state correctly.",
	Why: "A running node would count as stopped, or a stopped node as running, and the rolling restart would stall.", Reference: "migrations.yaml, commands.running"}, checkWrongRunningCommand}

// checkWrongRunningCommand compares the command with what is known without it: a broker
// that answered surely runs, and a controller without its file does not.
func checkWrongRunningCommand(l *look) {
	nodes := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		said, asked := l.s.Snapshot.Running[n.ID]
		if !asked || n.Access.IsManual() || l.unreachable(n) {
			continue
		}
		if seen := l.runningErrs(n, said); seen != "" {
			nodes[seen] = append(nodes[seen], n)
		}
	}
	l.foundOnNodes(nodes, "Run the command on the node as the user in `access`. It must exit with code 0 while this node's process exists, and with a code from 1 to 4 otherwise.")
}

func (l *look) runningErrs(n config.Node, said facts.Fact[bool]) string {
	serves := n.Role == cluster.Broker && (l.s.LogDirs[n.ID].Known() || l.s.Effective[n.ID].Known())
	running, known := said.Get()
	switch {
	case !known && (serves || n.Role == cluster.Controller && l.s.Machines[n.ID].Way.Known()):
		return "commands.running gives no result: " + said.Cause()
	case known && !running && serves:
		return "the node responds to requests, but commands.running reports that it is stopped"
	case running && n.Role == cluster.Controller:
		if file, ok := l.s.Snapshot.Files[n.ID].Get(); ok && !file.Exists {
			return "commands.running reports that the node is running, but it has no properties file yet, so the command matches another process"
		}
	}
	return ""
}
