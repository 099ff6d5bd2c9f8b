package findings

import "migrator/internal/phases/gates"

var unwritableFiles = row{Row{Code: "MIG475", Severity: Block, Kind: gates.Availability, UntilFinalized: true,
	Title: "migrator cannot replace a node's properties file.",
	Why:   "migrator does not stop such a node, so the plan would stall when it is the node's turn.", Reference: "rename(2)"}, checkUnwritableFiles}

func checkUnwritableFiles(l *look) {
	for _, n := range l.s.Migration.Nodes {
		f := l.s.Machines[n.ID].Unwritable
		if f.Begun().IsZero() { // the node is manual, or another finding reports that it is unreachable
			continue
		}
		if why, _ := need(l.about(n), "a trial write on "+n.Name(), f, "Run preflight again when the host responds."); why != "" {
			l.about(n).found(n.Name(), why, Remedy("MIG475"))
		}
	}
}
