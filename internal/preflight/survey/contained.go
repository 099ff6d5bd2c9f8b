package survey

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/config"
	"migrator/internal/preflight/findings"
)

// insideOf begins a command in the container that a machine runs a node in; ok is
// false where there is none, or it does not run.
func insideOf(n config.Node, seen findings.Machine) (prefix []string, ok bool) {
	if n.Composed() {
		return n.ContainerPrefix(), true
	}
	by, known := findings.ManagerOf(n)
	m, _ := seen.Managed.Get()
	if !known || m.Container == nil || !m.Container.Running {
		return nil, false
	}
	return by.Command("exec", "-i", by.Unit), true
}

// javaInside prints the id and the command line of each Java process, a word a line.
// Images of Kafka often have no pgrep.
const javaInside = `for p in /proc/[0-9]*; do
  [ "$(cat "$p/comm")" = java ] && echo "pid ${p#/proc/}" && tr '\000' '\n' <"$p/cmdline"
done 2>/dev/null; echo end`

// contained finds the node's JVM in its container, which has no other Kafka.
func (l looker) contained(ctx context.Context, inside []string) (findings.Process, error) {
	text, whole, err := l.output(ctx, slices.Concat(inside, []string{"sh", "-c", javaInside}), 0)
	if err != nil {
		return findings.Process{}, err
	}
	for _, one := range strings.Split("\n"+text, "\npid ")[1:] {
		argv := strings.Split(strings.TrimSuffix(one, "\n"), "\n")
		if _, err := strconv.Atoi(argv[0]); err != nil || len(argv) < 2 || !whole || !startsKafka(argv[1:]) {
			continue
		}
		p := commandLine(argv[1:])
		p.PID = argv[0]
		if environ, _, err := l.output(ctx, slices.Concat(inside, []string{"cat", "/proc/" + p.PID + "/environ"}), 0); err == nil {
			p.Environment = kafkaVariables(environ)
		}
		return p, nil
	}
	return findings.Process{}, errNoProcess
}
