package runbook

import (
	"fmt"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// upgradeAction writes the instructions for an action that occurs only in a Kafka upgrade.
func (w *writer) upgradeAction(a plan.Action) {
	m := w.in.Migration
	switch a.Kind {
	case plan.FindSoftware:
		w.para("Check that every node would start with Kafka %s. This command lists those that would not (MIG441, MIG448):", a.Version)
		w.code(shellquote.Join([]string{"migrator", "preflight", m.Name}))
	case plan.Install:
		w.para("Install Kafka %s for node %s:", a.Version, node(a))
		w.code(w.on(a.Node, a.Argv))
		if a.After != "" {
			w.para("The installation may have replaced the properties file. Restore the file unless this command prints %s:", a.After)
			w.code(w.on(a.Node, []string{"sha256sum", a.Path}))
		}
	case plan.RaiseFeature:
		w.code(shellquote.Join([]string{"kafka-features.sh", "--bootstrap-server", w.tools.bootstrap, "upgrade", "--feature", fmt.Sprintf("%s=%d", a.Feature, a.Level)}))
	case plan.ValidateFeatures:
		w.para("Run each of the following commands with `--dry-run` first, and continue only if all of them succeed.")
	case plan.SaveLogLevels:
		w.para("Note the level of kafka.request.logger on every broker:")
		w.code(w.requestLogger("--describe"))
	case plan.LogOldRequests:
		w.code(w.requestLogger("--alter", "--add-config", "kafka.request.logger=INFO"))
	case plan.RestoreLogLevels:
		w.para("Use the level that you noted. Kafka's default is WARN:")
		w.code(w.requestLogger("--alter", "--add-config", "kafka.request.logger=WARN"))
	case plan.LastBackup:
		w.code(shellquote.Join([]string{"migrator", "backup", m.Name, "--out", m.Name + "-last.znodes"}))
	case plan.StopZooKeeper:
		for _, server := range m.ZooKeeper.Retire.Servers {
			if server.Address() == a.Server {
				w.para("Stop ZooKeeper at %s:", a.Server)
				w.code(on(server, a.Argv))
			}
		}
	default:
	}
}

func (w *writer) requestLogger(arguments ...string) string {
	var lines []string
	for _, n := range w.of(cluster.Broker) {
		lines = append(lines, shellquote.Join(append([]string{"kafka-configs.sh", "--bootstrap-server", w.tools.bootstrap, "--entity-type", "broker-loggers", "--entity-name", fmt.Sprint(n.ID)}, arguments...)))
	}
	return strings.Join(lines, "\n")
}

// upgradeChecks returns the manual checks for an upgrade gate, or false for any other gate.
func (w *writer) upgradeChecks(gate string, s plan.Step) ([]look, bool) {
	const versionLine = "Kafka version: "
	switch gate {
	case gates.VersionReached:
		return w.lines(w.batch(s), versionLine, "the last line shows the installed version"), true
	case gates.OnBridge:
		nodes := w.batch(s)
		if len(nodes) == 0 {
			nodes = w.of(cluster.Broker)
		}
		return w.lines(nodes, versionLine, "the last line shows 3.9"), true
	case gates.TakenBy4:
		return []look{{w.tools.topics("--describe", "--topics-with-overrides"), "no topic's segment.bytes and no broker's dynamic log.segment.bytes is below 1048576"}}, true
	case gates.ReleaseSecure, gates.ReleaseSound:
		return []look{{shellquote.Join([]string{"migrator", "preflight", w.in.Migration.Name}), "it reports none of MIG451, MIG452 and MIG453"}}, true
	case gates.NoOldClients:
		return []look{{"grep requestApiVersionDeprecated kafka-request.log", "in each broker's log directory, it prints no line from the last " + w.in.Migration.WatchClients.String()}}, true
	case gates.FeaturesRaised:
		return []look{{w.tools.features(), "FinalizedVersionLevel shows the new level"}}, true
	case gates.ZooKeeperUnused:
		return []look{{strings.ReplaceAll(w.members(), "echo srvr", "echo cons"), "no line contains `sid=` at any check during " + w.in.Migration.ZooKeeper.Retire.Quiet.String()}}, true
	case gates.ZooKeeperOff:
		return []look{{w.members(), "no server accepts the connection"}}, true
	default:
		return nil, false
	}
}
