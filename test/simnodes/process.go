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

// A node that runs has a process that looks like Kafka's, so that a reader finds
// it as it does on a host and need not run a command in each round. It is a shell
// under the name java that waits for the end of a pipe, which we hold open: when
// we close it or die, it ends.
const begin = `java=$1; shift
for file; do
	"$java" -c 'read -r end <"${1%/*}/life"' kafka.Kafka "$file" </dev/null >/dev/null 2>&1 &
done`

const beginLimit = 30 * time.Second

// begin starts the processes of nodes at once.
func (n *Nodes) begin(nodes []machine) error {
	if len(nodes) == 0 {
		return nil
	}
	argv := []string{"sh", "-c", begin, "begin", n.java()}
	for _, m := range nodes {
		life, err := os.OpenFile(m.life(), os.O_RDWR, 0)
		if err != nil {
			return err
		}
		n.lives[m.id] = life
		argv = append(argv, m.properties())
	}
	ctx, cancel := context.WithTimeout(context.Background(), beginLimit)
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

// over ends the process of a node.
func (n *Nodes) over(m machine) error {
	err := errors.Join(os.Remove(m.pid()), n.lives[m.id].Close())
	delete(n.lives, m.id)
	return err
}

func (m machine) makeLife() error { return syscall.Mkfifo(m.life(), 0o600) }
