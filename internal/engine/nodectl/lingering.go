package nodectl

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// lingeringPID is the second signal of a stop. Some init scripts delete their PID file as soon as
// they have sent SIGTERM, so `running` denies a process that is still flushing its logs.
// A container's processes end with the container.
func lingeringPID(ctx context.Context, n config.Node, node remote.Node) (string, error) {
	if n.Access.IsPod() || n.Access.Container() != "" || n.ContainerPrefix() != nil || n.StartedWith() == "" {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, QueryLimit)
	defer cancel()
	process, err := noderead.KafkaProcess(ctx, node, n.StartedWith())
	pid := process.PID
	if err == nil && pid == "" { // hidepid may hide the process, but not its locks
		pid, err = lockHolder(ctx, n, node)
	}
	if err != nil {
		return "", fmt.Errorf("list the processes of %s: %w", Label(n), err)
	}
	return pid, nil
}

// lockHolder returns the process that has locked one of the node's log directories.
func lockHolder(ctx context.Context, n config.Node, node remote.Node) (string, error) {
	dirs := n.LogDirs
	if len(dirs) == 0 {
		file, err := node.ReadFile(ctx, n.Properties)
		if errors.Is(err, fs.ErrNotExist) { // a new controller has no file yet
			return "", nil
		} else if err != nil {
			return "", err
		}
		dirs, _ = configgen.PartitionDirs(file) // with a placeholder, only the process list can tell
	}
	return noderead.LockHolder(ctx, node, dirs)
}

// AwaitOldProcess keeps a start command from running beside a process that has not exited.
// running is true if `running` comes to report that process, which is then a new one.
func AwaitOldProcess(ctx context.Context, n config.Node, node remote.Node, limit time.Duration) (running bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var pid string
	for range sleep.Poll(ctx, PollInterval) {
		if RunsAlready(ctx, n, node) {
			return true, nil
		}
		if err := Persist(ctx, func() (err error) { pid, err = lingeringPID(ctx, n, node); return err }); err != nil || pid == "" {
			return false, err
		}
	}
	return false, fmt.Errorf("%s was not started, because its process %s still exists although the `running` command reports that it has stopped",
		Label(n), pid)
}

// RunsAlready keeps a start command from restarting a node, as `docker compose up` would after
// a change. The start of a pod only releases its hold, which may remain after a failed stop.
func RunsAlready(ctx context.Context, n config.Node, node remote.Node) bool {
	if n.Access.IsPod() {
		return false
	}
	running, _, err := State(ctx, n, node)
	return err == nil && running
}
