package execute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/remote"
	"migrator/internal/remote/noderead"
)

// enable makes a controller start at boot, so that reboots do not cost the quorum its majority. It
// skips a controller that is already enabled, so an operator can do this manually if migrator lacks
// the permission.
func (e *Executor) enable(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	m, ok := n.Manager()
	if !ok || !slices.Equal(t.Action.Argv, m.Enable()) {
		return Result{Detail: "enabled"}, nodectl.Persist(ctx, func() error { return nodectl.Run(ctx, node, n, "enable", t.Action.Argv) })
	}
	state, err := queryBootState(ctx, n, node, m)
	if err != nil {
		return Result{}, err
	}
	unchanged := fmt.Sprintf("the unit %s is %s, so systemctl cannot enable it: make sure that it is started at boot", m.Unit, state)
	switch state {
	case "enabled", "always", "unless-stopped":
		return Result{Detail: "already starts at boot: " + state}, nil
	case "static", "indirect", "generated", "transient", "alias":
		return Result{Detail: unchanged}, nil
	}
	err = nodectl.Persist(ctx, func() error { return nodectl.Run(ctx, node, n, "enable", t.Action.Argv) })
	switch {
	case err == nil:
		return Result{Detail: "enabled"}, nil
	case strings.HasPrefix(state, "linked") && !nodectl.IsTransient(err):
		return Result{Detail: unchanged}, nil
	default:
		return Result{}, fmt.Errorf("%w; the node would not start at boot: run %s on its host", err, cmdline.Of(t.Action.Argv).Code())
	}
}

// queryBootState returns the enablement state of a unit, or the restart policy of a container.
func queryBootState(ctx context.Context, n config.Node, node remote.Node, m config.Manager) (string, error) {
	args := []string{"is-enabled", m.Unit}
	if m.Kind == "docker" {
		args = []string{"inspect", "--type=container", "--format={{.HostConfig.RestartPolicy.Name}}", m.Unit}
	}
	text, _, err := nodectl.QueryManager(ctx, n, node, m, args...)
	return strings.TrimSpace(text), err
}

const notDisabled = "not disabled: its service manager may try to start it at boot, which fails without its log directory: "

// disable prevents a controller from starting again. A failure of the service manager's standard
// command does not block the revert, because the controller cannot start once its log directory is
// archived.
func (e *Executor) disable(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	if _, stopped := noderead.UnitsOf(t.Action.Argv); len(stopped) > 0 { // disable --now
		check := func() error { return nodectl.RequireIndependent(ctx, e.m, node, n, t.Action.Argv, nodectl.ForStop) }
		if err := nodectl.Persist(ctx, check); err != nil {
			return Result{Detail: notDisabled + err.Error()}, ctx.Err()
		}
	}
	err := nodectl.Persist(ctx, func() error { return nodectl.Run(ctx, node, n, "disable", t.Action.Argv) })
	if m, ok := n.Manager(); err != nil && ok && slices.Equal(t.Action.Argv, m.Disable()) && !errors.Is(err, context.Canceled) {
		return Result{Detail: notDisabled + err.Error()}, nil
	}
	return Result{Detail: "disabled"}, err
}
