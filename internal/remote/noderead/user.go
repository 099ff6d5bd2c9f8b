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

// SwitchUserCommands returns the prefixes that run a command as a user. Only root gets runuser and
// su, because su would count as a failed login for other users.
func SwitchUserCommands(user, currentUser string) [][]string {
	sudo := []string{"sudo", "-n", "-u", user, "--"}
	switch currentUser {
	case user:
		return [][]string{nil}
	case "root":
		return [][]string{{"runuser", "-u", user, "--"}, {"su", "-s", "/bin/sh", user, "-c", `exec "$0" "$@"`, "--"}, sudo}
	}
	return [][]string{sudo}
}

// AsProcessUser returns the prefixes that run a command with no more permissions than a process
// has. The user of the process may own files on its class path, and root must not execute those.
// inside precedes each command if the process is in a container.
func AsProcessUser(ctx context.Context, host remote.Node, inside []string, pid string) ([][]string, error) {
	res, err := host.Run(ctx, slices.Concat(inside, []string{"sh", "-c", `id -u && stat -c %U "/proc/$1"`, "sh", pid}))
	if err != nil {
		return nil, err
	}
	switch fields := strings.Fields(res.Output()); {
	case res.Exit != 0:
		return nil, fmt.Errorf("the user of its process is unknown: %s", sanitize.Line(strings.TrimSpace(res.Stderr)))
	case len(fields) == 2 && (fields[0] != "0" || fields[1] == "root"):
		return [][]string{nil}, nil
	case len(fields) != 2 || fields[1] == "UNKNOWN":
		return nil, errors.New("the user of its process has no name")
	default:
		return SwitchUserCommands(fields[1], "root"), nil
	}
}

// AsOwnerOf returns the prefixes that run a command as exactly the user of a process.
func AsOwnerOf(ctx context.Context, host remote.Node, inside []string, pid string) ([][]string, error) {
	res, err := host.Run(ctx, slices.Concat(inside, []string{"sh", "-c", `id -u && stat -c '%u %U' "/proc/$1"`, "sh", pid}))
	if err != nil {
		return nil, err
	}
	switch fields := strings.Fields(res.Output()); {
	case len(fields) != 3:
		return nil, fmt.Errorf("the user of its process is unknown: %s", sanitize.Line(strings.TrimSpace(res.Stderr)))
	case fields[0] == fields[1]:
		return [][]string{nil}, nil
	case fields[2] == "UNKNOWN":
		return nil, errors.New("the user of its process has no name")
	case fields[0] == "0":
		return SwitchUserCommands(fields[2], "root"), nil
	default:
		return SwitchUserCommands(fields[2], ""), nil
	}
}

// RunAs runs a shell script, followed by its arguments, with the first of the prefixes that works.
// The script prints the line marker first, which distinguishes its output from that of a prefix.
// ran is false if no prefix works.
func RunAs(ctx context.Context, host remote.Node, inside []string, prefixes [][]string, script []string, marker string, input []byte) (output string, ran bool, err error) {
	for _, prefix := range prefixes {
		text, err := remote.Feed(ctx, host, slices.Concat(inside, prefix, []string{"sh", "-c"}, script), input)
		var absent *remote.NotStartedError
		if err != nil && !(errors.As(err, &absent) && absent.NoProgram()) {
			return "", false, err
		}
		if _, output, ran = strings.Cut("\n"+text, "\n"+marker+"\n"); ran {
			return output, true, nil
		}
	}
	return "", false, nil
}
