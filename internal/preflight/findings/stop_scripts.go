package findings

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/phases/gates"
)

// Sweep is a stop command that finds Kafka processes by name, as kafka-server-stop.sh does. It
// stops all of them on the host unless it is given a role or an ID (KIP-979, Kafka 3.7).
type Sweep struct {
	Script string
	Role   string // --process-role, matched against process.roles in the properties file
	ID     string // --node-id, matched against node.id in the properties file
	InUnit bool   // it runs as ExecStop, after which systemd stops the unit's own process
}

func (s Sweep) stopsNode(n config.Node) bool {
	return s.ID == "" && (s.Role == "" || s.Role == string(n.Role))
}

// Neighbors returns the other nodes on a node's host. A container that is accessed through a
// wrapper counts as a separate host, because it sees only its own processes.
func Neighbors(m config.Migration, n config.Node) []config.Node {
	return slices.DeleteFunc(slices.Clone(m.Nodes), func(o config.Node) bool { return o.ID == n.ID || hostKey(o) != hostKey(n) })
}

func hostKey(n config.Node) string {
	if n.Access.IsLocal() {
		return "this host"
	}
	if inside := n.Access.Container(); inside != "" {
		return "behind " + inside
	}
	return "host " + strings.ToLower(n.Machine())
}

var stopKillsNeighbors = row{Row{Code: "MIG394", Severity: Block, Kind: gates.Availability, Title: "Stopping one node also stops other nodes on its host, and they stay down.",
	Why: "The rolling restart stalls until an operator starts them, and the quorum can lose its majority.", Reference: "KIP-979; systemd.service(5), Restart="}, checkStopKillsNeighbors}

func checkStopKillsNeighbors(l *look) { l.reportStoppedNeighbors(false) }

var stopRestartsNeighbors = row{Row{Code: "MIG395", Severity: Warn, Title: "Stopping one node also restarts other nodes on its host.",
	Why: "More nodes are down at once than the plan states, and controllers fail over unexpectedly.", Reference: "KIP-979; systemd.service(5), Restart="}, checkStopRestartsNeighbors}

func checkStopRestartsNeighbors(l *look) { l.reportStoppedNeighbors(true) }

// reportStoppedNeighbors reports nodes whose stop command also stops other nodes. wantRestart
// selects the neighbors that restart automatically or those that stay down.
func (l *look) reportStoppedNeighbors(wantRestart bool) {
	for _, n := range l.s.Migration.Nodes {
		sweep := l.s.Machines[n.ID].Sweep
		if sweep == nil {
			continue
		}
		var others []string
		for _, o := range Neighbors(l.s.Migration, n) {
			restarts, why := l.restartsAutomatically(o)
			if restarts == wantRestart && sweep.stopsNode(o) && (!sweep.InUnit || l.canSignal(n, o)) {
				others = append(others, o.Name()+" ("+why+")")
			}
		}
		if len(others) > 0 {
			l.about(append(Neighbors(l.s.Migration, n), n)...).found(n.Name(), fmt.Sprintf("its stop command runs %s, which also stops %s", sweep.Script, strings.Join(others, ", ")), stopRemedy(n, *sweep, l.s.Machines[n.ID]))
		}
	}
}

// canSignal reports whether n's stop command can signal the other node. ExecStop runs as the unit's
// user, and only root can signal the processes of other users.
func (l *look) canSignal(n, other config.Node) bool {
	a, _ := l.s.Machines[n.ID].Managed.Get()
	b, _ := l.s.Machines[other.ID].Managed.Get()
	return a.Unit == nil || b.Unit == nil || slices.Contains([]string{"", "root", "0", b.Unit.User}, a.Unit.User)
}

// restartsAutomatically reports whether the service manager restarts a node whose process is
// terminated directly, and why.
func (l *look) restartsAutomatically(n config.Node) (restarts bool, why string) {
	seen, _ := l.s.Machines[n.ID].Managed.Get()
	switch {
	case seen.Unit != nil && seen.Unit.restartsAfterTerm():
		return true, "Restart=" + seen.Unit.Restart + " restarts it"
	case seen.Unit != nil:
		return false, "Restart=" + seen.Unit.Restart + " does not restart it"
	case seen.Container != nil && seen.Container.policy() != "no":
		return true, "its restart policy restarts it"
	}
	return false, "nothing is known to restart it"
}

// restartsAfterTerm reports whether systemd restarts the unit after SIGTERM. The JVM exits with
// code 143, which systemd treats as a failure by default (systemd.service(5), Restart=).
func (u Unit) restartsAfterTerm() bool {
	const code = "143"
	if slices.Contains(u.Final, code) {
		return false
	}
	clean := slices.Contains(u.Clean, code)
	return u.Restart == "always" || u.Restart == "on-failure" && !clean || u.Restart == "on-success" && clean
}

// stopRemedy explains how to make a stop command affect only its own node.
func stopRemedy(n config.Node, s Sweep, seen Machine) string {
	m, ok := ManagerOf(n)
	managed, _ := seen.Managed.Get()
	if !s.InUnit || !ok || managed.Unit == nil {
		return "Set commands.stop in migrations.yaml to a command that stops only this node, preferably [systemctl, stop, UNIT] for a unit without ExecStop."
	}
	unit, lines := m.Unit, `[Service]\nExecStop=\n`
	if path.Ext(unit) != ".service" {
		unit += ".service"
	}
	if managed.Unit.KillMode == "none" {
		lines += `KillMode=mixed\n`
	}
	install := cmdline.New("printf %v |", lines)
	if i := slices.IndexFunc(m.Program, func(a string) bool { return config.ManagerKind(a) == "systemd" }); i > 0 {
		install = install.Args(m.Program[:i]...)
	}
	install = install.With("install -D -m 644 /dev/stdin /etc/systemd/system/%v.d/own-stop.conf &&", unit)
	return "Remove ExecStop from the unit, so that systemd stops only the unit's own process. On its host: " + install.Args(m.Command("daemon-reload")...).String()
}

var stopMissesNode = row{Row{Code: "MIG396", Severity: Block, Kind: gates.Availability, Start: true, Title: "A stop command does not find a ZooKeeper-mode broker.",
	Why: "The broker keeps running, and the first rolling restart stalls.", Reference: "KIP-979, kafka-server-stop.sh of 3.7 and newer"}, checkStopMissesNode}

// checkStopMissesNode detects a stop script that filters by role or ID and therefore misses a
// ZooKeeper-mode broker. This is harmless in a unit, because systemd stops the remaining processes.
func checkStopMissesNode(l *look) {
	for _, f := range l.brokerFiles() {
		sweep := l.s.Machines[f.node.ID].Sweep
		if sweep == nil || sweep.InUnit {
			continue
		}
		key, filter := "process.roles", sweep.Role
		if sweep.ID != "" {
			key, filter = "node.id", sweep.ID
		}
		if filter != "" && f.value(key) != filter {
			l.about(f.node).found(f.node.Name(), fmt.Sprintf("%s looks for %s=%s in the properties files of running nodes, but this broker's file does not have it", sweep.Script, key, filter),
				"Set commands.stop in migrations.yaml to a command that stops this node in every mode, preferably [systemctl, stop, UNIT] for a unit without ExecStop.")
		}
	}
}
