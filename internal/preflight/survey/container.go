package survey

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/preflight/findings"
)

// containerFormat selects the required fields. It omits the environment, which may contain secrets.
const containerFormat = `{"User":{{json .Config.User}},"StopTimeout":{{json .Config.StopTimeout}},"Restart":{{json .HostConfig.RestartPolicy.Name}},` +
	`"Network":{{json .HostConfig.NetworkMode}},"Ports":{{json .HostConfig.PortBindings}},"Running":{{json .State.Running}},"Mounts":{{json .Mounts}}}`

func inspectContainer(name string) []string {
	return []string{"inspect", "--type", "container", "--format", containerFormat, "--", name}
}

// dockerStopTimeout is how long docker and podman wait by default, in milliseconds.
const dockerStopTimeout = 10_000

const maxMounts = 100

func parseContainer(text string) (managed, error) {
	var info struct {
		User, Restart, Network string
		Ports                  map[string]json.RawMessage
		StopTimeout            *int64
		Running                *bool
		Mounts                 []struct{ Source, Destination string }
	}
	if err := json.Unmarshal([]byte(text), &info); err != nil {
		return managed{}, fmt.Errorf("cannot parse the output of inspect: %w", err)
	}
	if info.Running == nil {
		return managed{}, errors.New("inspect does not report whether the container is running")
	}
	c := findings.Container{User: sanitize.Line(info.User), Restart: sanitize.Line(info.Restart), Running: *info.Running,
		OwnAddress: info.Network != "host" && info.Network != "none" && len(info.Ports) == 0}
	for _, m := range info.Mounts[:min(len(info.Mounts), maxMounts)] {
		if path.IsAbs(m.Source) && path.IsAbs(m.Destination) {
			c.Mounts = append(c.Mounts, findings.Mount{Outside: path.Clean(m.Source), Inside: path.Clean(m.Destination)})
		}
	}
	limit := int64(dockerStopTimeout)
	out := managed{Managed: findings.Managed{Container: &c}, stopTimeout: &limit}
	if info.StopTimeout != nil {
		out.stopTimeout = timeoutMillis(*info.StopTimeout)
	}
	return out, nil
}

// timeoutMillis converts seconds to milliseconds. It returns nil for a negative value, which means
// no timeout.
func timeoutMillis(seconds int64) *int64 {
	if seconds < 0 {
		return nil
	}
	ms := min(seconds, 1<<40) * 1000
	return &ms
}

// parseTimeoutFlag returns the timeout of a command such as docker stop -t 300 NAME. ok is false if
// the command does not specify one.
func parseTimeoutFlag(argv []string) (ms *int64, ok bool) {
	for i, a := range argv {
		option, value, joined := strings.Cut(a, "=")
		if !slices.Contains([]string{"-t", "--time", "--timeout"}, option) {
			if value, joined = strings.CutPrefix(a, "-t"); !joined {
				continue
			}
		}
		if !joined && i+1 < len(argv) {
			value = argv[i+1]
		}
		if seconds, err := strconv.ParseInt(value, 10, 64); err == nil {
			return timeoutMillis(seconds), true
		}
	}
	return nil, false
}
