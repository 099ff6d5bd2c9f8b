package findings

import (
	"cmp"
	"slices"
	"strings"

	"migrator/internal/config"
)

var brokersNotEnabled = row{Row{Code: "MIG391", Severity: Warn, Title: "A broker does not start at boot.",
	Why: "After a reboot, it stays down until an operator starts it. Its partitions are under-replicated, and a rolling restart waits for it.", Reference: "systemctl(1), enable; docker run, restart policies"}, checkBrokersNotEnabled}

// checkBrokersNotEnabled detects brokers that were started manually and would not survive a reboot.
func checkBrokersNotEnabled(l *look) {
	const remedy = "Check that it starts at boot: systemctl is-enabled UNIT, or docker inspect CONTAINER (RestartPolicy)."
	l.eachManaged(l.brokerNodes(), remedy, l.checkStartsAtBoot)
}

func (l *look) checkStartsAtBoot(n config.Node, _ config.Manager, seen Managed) {
	if _, unit := l.missingStartTarget(n); unit != "" {
		l.behind(codeUnusableCommand)
		return
	}
	if why, fix := StaysOff(n, seen); why != "" {
		l.about(n).found(n.Name(), why, "On its host: "+fix)
	}
}

// StaysOff returns why a node does not start at boot, and the command that fixes it. Both are empty
// if the node starts at boot. They are also empty if migrations.yaml has a custom `enable` command,
// because another mechanism may start the node.
func StaysOff(n config.Node, seen Managed) (why, fix string) {
	m, ok := ManagerOf(n)
	switch custom := n.Commands.Enable; {
	case !ok || len(custom) > 0 && !slices.Equal(custom, m.Enable()):
		return "", ""
	case seen.Unit != nil:
		return unitBootFault(m, *seen.Unit)
	case seen.Container != nil && seen.Container.policy() == "no":
		return "the container " + m.Unit + " has no restart policy", restartPolicyRemedy(m)
	}
	return "", ""
}

func restartPolicyRemedy(m config.Manager) string {
	fix := formatManagerCommand(m, "update", "--restart=unless-stopped", m.Unit)
	if m.Podman() {
		return fix + " (podman 5.1 or newer; with older versions, recreate the container with --restart=always), and systemctl enable podman-restart"
	}
	return fix
}

// unitBootFault returns why a unit does not start at boot, and the command that fixes it.
func unitBootFault(m config.Manager, u Unit) (why, fix string) {
	enable := formatManagerCommand(m, "enable", m.Unit)
	switch {
	case u.Load == "not-found":
		return "systemd has no unit " + m.Unit, "find the unit's name (systemctl list-units '*kafka*'), and correct commands.start in migrations.yaml."
	case u.Load == "masked" || strings.HasPrefix(u.File, "masked"):
		return "the unit " + m.Unit + " is masked and cannot be started", formatManagerCommand(m, "unmask", m.Unit) + " && " + enable
	case strings.HasPrefix(u.File, "enabled") && u.File != "enabled-runtime" || u.isWantedAtBoot():
		return "", ""
	case u.File == "static":
		return "the unit " + m.Unit + " has no [Install] section, and no other unit starts it", formatManagerCommand(m, "add-wants", "multi-user.target", m.Unit)
	case u.File == "transient":
		return "the unit " + m.Unit + " is transient (created by systemd-run) and disappears at reboot", "create a unit file for it, and then run " + enable
	}
	return "the unit " + m.Unit + " is not enabled (" + cmp.Or(u.File, "no unit file") + ")", enable
}

var controllersNotEnabled = row{Row{Code: "MIG392", Severity: Warn, Title: "A controller does not start at boot.",
	Why: "After a reboot, it stays down until an operator starts it. If a majority is down, topic creation and leader elections stop.", Reference: "systemctl(1), enable; docker run, restart policies"}, checkControllersNotEnabled}

// checkControllersNotEnabled skips stopped controllers that migrator can enable during
// provisioning. A running controller may have been provisioned without being enabled.
func checkControllersNotEnabled(l *look) {
	l.eachManaged(l.controllerNodes(), "", func(n config.Node, m config.Manager, seen Managed) {
		running, _ := l.s.Snapshot.Running[n.ID].Get()
		if running || seen.Unit != nil && !seen.Unit.canBeEnabled() {
			l.checkStartsAtBoot(n, m, seen)
		}
	})
}

func (u Unit) canBeEnabled() bool {
	return u.File == "disabled" || u.File == "enabled-runtime" || strings.HasPrefix(u.File, "linked")
}

var unmanagedControllers = row{Row{Code: "MIG393", Severity: Info, Title: "migrator cannot verify that the controllers start at boot.",
	Why: "If a majority is down, topic creation and leader elections stop, and clients may not notice for days.", Reference: "KIP-595"}, checkUnmanagedControllers}

// checkUnmanagedControllers reports one reminder for all controllers that the other checks for
// start at boot do not cover.
func checkUnmanagedControllers(l *look) {
	var names []string
	for _, n := range l.controllerNodes() {
		if _, ok := ManagerOf(n); !ok && !n.Access.IsPod() {
			names = append(names, n.Name())
		}
	}
	if len(names) > 0 {
		l.found(strings.Join(names, ", "), "commands.start refers to neither a systemd unit nor a container",
			"Make sure that the controllers start at boot. migrator configures this automatically for [systemctl, start, UNIT] and [docker, start, CONTAINER].")
	}
}
