package steps

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

// The connection breaks before the command arrives, or after it has had its effect.
var (
	errLostBefore = fmt.Errorf("before the command: %w", remote.ErrLost)
	errLostAfter  = fmt.Errorf("after the command: %w", remote.ErrLost)
)

// host is a fake host with one node, whose commands are one word each.
type host struct {
	remote.Disk
	runs   bool
	stuck  bool              // the node ignores its stop command
	heard  []string          // the commands that arrived, without queries
	breaks map[string]error  // the error of a command's first attempt
	units  map[string]string // the properties of running systemd units
}

func (h *host) controller() member {
	commands := config.Commands{Running: []string{"running"}, Start: []string{"start"}, Stop: []string{"stop"}}
	return member{Node: config.Node{Node: cluster.Node{ID: 7, Role: cluster.Controller}, Commands: commands}, disk: h}
}

func (h *host) Run(_ context.Context, argv []string) (remote.Result, error) {
	command := argv[0]
	broken := h.breaks[command]
	delete(h.breaks, command)
	switch {
	case broken == errLostBefore:
		return remote.Result{}, broken
	case slices.Contains(argv, "show"):
		return h.showUnits(argv[slices.Index(argv, "--")+1:]), nil
	case command == "running" && h.runs:
		return remote.Result{}, nil
	case command == "running":
		return remote.Result{Exit: 1}, nil
	}
	h.heard = append(h.heard, command)
	h.runs = command == "start" || command == "stop" && h.stuck
	return remote.Result{}, broken
}

func (h *host) showUnits(names []string) remote.Result {
	var blocks []string
	for _, name := range names {
		blocks = append(blocks, "Id="+name+"\nLoadState=loaded\nActiveState=active\n"+h.units[name])
	}
	return remote.Result{Stdout: strings.Join(blocks, "\n\n")}
}

func (h *host) ReadFile(context.Context, string) ([]byte, error) {
	return []byte("process.roles=controller\n"), nil
}
