package findings

import (
	"migrator/internal/config"
	"migrator/internal/phases/gates"
)

// Unreached is the code of the finding that says why nothing could be seen of a
// machine; what rests on that is not judged.
const Unreached = "MIG300"

// OutOfReach says that somebody tried to reach the machine, in vain.
func (m Machine) OutOfReach() bool { return !m.Way.Known() && !m.Way.Begun().IsZero() }

var unreachedMachines = row{Row{Code: Unreached, Severity: Block, Kind: gates.Safety, Plan: true, Title: "A node's host is unreachable.",
	Why: "Its files, directories, logs and processes are unknown, and migrator cannot act on it.", Reference: "migrations.yaml, access"}, checkUnreachableHosts}

// checkUnreachableHosts has one item for each cause: where a key is refused, twenty
// nodes have one fault.
func checkUnreachableHosts(l *look) {
	nodes := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		if m := l.s.Machines[n.ID]; m.OutOfReach() {
			nodes[m.Way.Cause()] = append(nodes[m.Way.Cause()], n)
		}
	}
	for cause, affected := range nodes {
		// Its end is the command that helps.
		l.about(affected...).found(nodeNames(affected), cause,
			"Fix the connection that `access` describes in migrations.yaml. No other check of these nodes can run until then.")
	}
}

// unreachable leaves to the finding above what is not known of a machine for its reason.
func (l *look) unreachable(n config.Node) bool {
	if !l.s.Machines[n.ID].OutOfReach() {
		return false
	}
	l.behind(Unreached)
	return true
}

// OutOfReach are the nodes of which nothing could be seen on their machines.
func (s *Survey) OutOfReach() []int32 {
	var out []int32
	for _, n := range s.Migration.Nodes {
		if s.Machines[n.ID].OutOfReach() {
			out = append(out, n.ID)
		}
	}
	return out
}
