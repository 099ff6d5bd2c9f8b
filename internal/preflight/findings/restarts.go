package findings

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/phases/gates"
)

var killCommands = map[string]bool{"kill": true, "pkill": true, "killall": true}

var stopBypassesManager = row{Row{Code: "MIG390", Severity: Block, Kind: gates.Availability, Title: "The service manager restarts a node that migrator stops.",
	Why: "The node comes back with its old properties file in the middle of its step, and the rolling restart stalls.", Reference: "systemd.service(5), Restart=; docker run, restart policies"}, checkStopBypassesManager}

// checkStopBypassesManager detects stop commands that kill the process directly. The service
// manager then restarts it with the old properties file. Unrecognized scripts pass, because they
// may call the manager.
func checkStopBypassesManager(l *look) {
	l.eachManaged(l.s.Migration.Nodes, "", func(n config.Node, m config.Manager, seen Managed) {
		sweep := l.s.Machines[n.ID].Sweep
		kills := sweep != nil && !sweep.InUnit || slices.ContainsFunc(n.Commands.Stop, func(a string) bool { return killCommands[path.Base(a)] })
		if !kills || m.Stops(n.Commands.Stop) {
			return
		}
		var why string
		switch {
		case seen.Unit != nil && seen.Unit.restartsAfterTerm():
			why = fmt.Sprintf("%s has Restart=%s", m.Unit, seen.Unit.Restart)
		case seen.Container != nil && seen.Container.policy() != "no":
			why = fmt.Sprintf("the container %s has the restart policy %s", m.Unit, seen.Container.Restart)
		default:
			return
		}
		l.about(n).found(n.Name(), fmt.Sprintf("commands.stop runs %s, which bypasses the node's service manager: %s", n.Commands.Stop[0], why),
			fmt.Sprintf("In migrations.yaml, set stop: [%s]", strings.Join(m.Command("stop", m.Unit), ", ")))
	})
}
