package noderead

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// shortID is the length of a container ID as Docker shows it.
const shortID = 12

// containerLog returns the command that prints the output of a node's container, and how the
// container has ended. argv is nil for a node that Docker or Podman does not run.
func containerLog(ctx context.Context, host remote.Node, n config.Node, running bool) (argv []string, ended string, err error) {
	manager, _ := n.Manager()
	command, container := manager.Command, manager.Unit
	switch {
	case n.Composed():
		command = func(arguments ...string) []string { return append([]string{"docker"}, arguments...) }
		res, err := host.Run(ctx, n.Deliver.FindContainer())
		if container, _, _ = strings.Cut(strings.TrimSpace(res.Output()), "\n"); err != nil || res.Exit != 0 || container == "" {
			return nil, "", errors.New("the Compose service " + n.Deliver.Service + " has no container")
		}
		container = container[:min(len(container), shortID)]
	case manager.Kind != "docker":
		return nil, "", nil
	}
	if argv = command("logs", "--tail=2000"); running {
		return append(argv, "--since=60s", container), "", nil
	}
	// The output alone will do if this fails. A container that runs again has the code 0.
	res, _ := host.Run(ctx, command("inspect", "--type=container", "--format={{.State.ExitCode}}", container))
	if code, err := strconv.Atoi(strings.TrimSpace(res.Output())); err == nil && code != 0 {
		ended = fmt.Sprintf(" (exit code %d)", code)
	}
	return append(argv, container), ended, nil
}
