package survey

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/config"
	"migrator/internal/preflight/findings"
)

// insideOf returns the prefix that runs a command in a node's container. ok is false if the node
// has no container or the container is not running.
func insideOf(n config.Node, seen findings.Machine) (prefix []string, ok bool) {
	if n.Composed() {
		return n.ContainerPrefix(), true
	}
	mgr, known := findings.ManagerOf(n)
	m, _ := seen.Managed.Get()
	if !known || m.Container == nil || !m.Container.Running {
		return nil, false
	}
	return mgr.Command("exec", "-i", mgr.Unit), true
}

// listContainerJVMsScript prints the PID and command line of each Java process, one argument per
// line. Kafka images often lack pgrep.
const listContainerJVMsScript = `for p in /proc/[0-9]*; do
  [ "$(cat "$p/comm")" = java ] && echo "pid ${p#/proc/}" && tr '\000' '\n' <"$p/cmdline"
done 2>/dev/null; echo end`

// contained finds the node's JVM in its container, which runs no other Kafka process.
func (l looker) contained(ctx context.Context, prefix []string) (findings.Process, error) {
	text, complete, err := l.output(ctx, slices.Concat(prefix, []string{"sh", "-c", listContainerJVMsScript}), 0)
	if err != nil {
		return findings.Process{}, err
	}
	for _, block := range strings.Split("\n"+text, "\npid ")[1:] {
		argv := strings.Split(strings.TrimSuffix(block, "\n"), "\n")
		if _, err := strconv.Atoi(argv[0]); err != nil || len(argv) < 2 || !complete || !startsKafka(argv[1:]) {
			continue
		}
		p := commandLine(argv[1:])
		p.PID = argv[0]
		if environ, _, err := l.output(ctx, slices.Concat(prefix, []string{"cat", "/proc/" + p.PID + "/environ"}), 0); err == nil {
			p.Environment = kafkaVariables(environ)
		}
		return p, nil
	}
	return findings.Process{}, errNoProcess
}
