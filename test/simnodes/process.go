package simnodes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"migrator/internal/remote"
)

// launchScript gives each running node a process that looks like Kafka, so that the observer finds
// it as on a real host and does not need to run a command in every poll. The process is a shell
// named java that waits for EOF on a pipe. It exits when the test closes the pipe or dies.
const launchScript = `java=$1; shift
for file; do
	"$java" -c 'read -r end <"${1%/*}/life"' kafka.Kafka "$file" </dev/null >/dev/null 2>&1 &
done`

const launchTimeout = 30 * time.Second

// startProcesses starts the nodes' processes with one command.
func (n *Nodes) startProcesses(nodes []host) error {
	if len(nodes) == 0 {
		return nil
	}
	argv := []string{"sh", "-c", launchScript, "begin", n.java()}
	for _, m := range nodes {
		pipe, err := os.OpenFile(m.keepalivePipe(), os.O_RDWR, 0)
		if err != nil {
			return err
		}
		n.keepalives[m.id] = pipe
		argv = append(argv, m.properties())
	}
	ctx, cancel := context.WithTimeout(context.Background(), launchTimeout)
	defer cancel()
	if res, err := remote.NewLocal().Run(ctx, argv); err != nil || res.Exit != 0 {
		return fmt.Errorf("begin %d processes: %v, exit %d: %s", len(nodes), err, res.Exit, res.Stderr)
	}
	for _, m := range nodes {
		if err := os.WriteFile(m.pid(), nil, 0o640); err != nil {
			return err
		}
	}
	return nil
}

// stopProcess stops a node's process.
func (n *Nodes) stopProcess(m host) error {
	err := errors.Join(os.Remove(m.pid()), n.keepalives[m.id].Close())
	delete(n.keepalives, m.id)
	return err
}

func (m host) createKeepalivePipe() error { return syscall.Mkfifo(m.keepalivePipe(), 0o600) }
