package noderead

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/remote"
)

// SwitchUserCommands are the prefixes that run a command as a user. Only root may use the first
// two: for others su would count as a failed login.
func SwitchUserCommands(user, me string) [][]string {
	sudo := []string{"sudo", "-n", "-u", user, "--"}
	switch me {
	case user:
		return [][]string{nil}
	case "root":
		return [][]string{{"runuser", "-u", user, "--"}, {"su", "-s", "/bin/sh", user, "-c", `exec "$0" "$@"`, "--"}, sudo}
	}
	return [][]string{sudo}
}

// AsProcessUser are the prefixes that run a command with no more permissions than a process
// has: what is on its class path may belong to its user, and root must not run that.
// inside precedes each command if the process is in a container.
func AsProcessUser(ctx context.Context, host remote.Node, inside []string, pid string) ([][]string, error) {
	res, err := host.Run(ctx, slices.Concat(inside, []string{"sh", "-c", `id -u && stat -c %U "/proc/$1"`, "sh", pid}))
	if err != nil {
		return nil, err
	}
	switch said := strings.Fields(res.Output()); {
	case res.Exit != 0:
		return nil, fmt.Errorf("the user of its process is unknown: %s", sanitize.Line(strings.TrimSpace(res.Stderr)))
	case len(said) == 2 && (said[0] != "0" || said[1] == "root"):
		return [][]string{nil}, nil
	case len(said) != 2 || said[1] == "UNKNOWN":
		return nil, errors.New("the user of its process has no name")
	default:
		return SwitchUserCommands(said[1], "root"), nil
	}
}

// AsOwnerOf are the prefixes that run a command as exactly the user of a process.
func AsOwnerOf(ctx context.Context, host remote.Node, inside []string, pid string) ([][]string, error) {
	res, err := host.Run(ctx, slices.Concat(inside, []string{"sh", "-c", `id -u && stat -c '%u %U' "/proc/$1"`, "sh", pid}))
	if err != nil {
		return nil, err
	}
	switch said := strings.Fields(res.Output()); {
	case len(said) != 3:
		return nil, fmt.Errorf("the user of its process is unknown: %s", sanitize.Line(strings.TrimSpace(res.Stderr)))
	case said[0] == said[1]:
		return [][]string{nil}, nil
	case said[2] == "UNKNOWN":
		return nil, errors.New("the user of its process has no name")
	case said[0] == "0":
		return SwitchUserCommands(said[2], "root"), nil
	default:
		return SwitchUserCommands(said[2], ""), nil
	}
}
