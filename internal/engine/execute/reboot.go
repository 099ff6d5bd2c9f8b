package execute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// enable sees to it that a controller comes back after a reboot: two that did not
// took the quorum's majority away. One that does already is left alone, so whoever
// may not let migrator do it does it by hand.
func (e *Executor) enable(ctx context.Context, t Task) (Result, error) {
	n, node, err := e.node(t)
	if err != nil {
		return Result{}, err
	}
	m, ok := n.Manager()
	if !ok || !slices.Equal(t.Action.Argv, m.Enable()) {
		return Result{Detail: "enabled"}, persist(ctx, func() error { return command(ctx, node, n, "enable", t.Action.Argv) })
	}
	state, err := afterReboot(ctx, n, node, m)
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
	err = persist(ctx, func() error { return command(ctx, node, n, "enable", t.Action.Argv) })
	switch {
	case err == nil:
		return Result{Detail: "enabled"}, nil
	case strings.HasPrefix(state, "linked") && !wayBroke(err):
		return Result{Detail: unchanged}, nil
	default:
		return Result{}, fmt.Errorf("%w; the node would not start at boot: run `%s` on its host, then run `migrator retry`", err, strings.Join(t.Action.Argv, " "))
	}
}

// afterReboot is the manager's own word for what it does with the node then.
func afterReboot(ctx context.Context, n config.Node, node remote.Node, m config.Manager) (string, error) {
	question := []string{"is-enabled", m.Unit}
	if m.Kind == "docker" {
		question = []string{"inspect", "--type=container", "--format={{.HostConfig.RestartPolicy.Name}}", m.Unit}
	}
	text, _, err := asked(ctx, n, node, m, question...)
	return strings.TrimSpace(text), err
}

// disable keeps a controller from starting again. Where only its service manager
// is told, a refusal holds no way back: without the folder that is moved aside the
// controller does not start anyway.
func (e *Executor) disable(ctx context.Context, t Task) (Result, error) {
	n, node, err := e.node(t)
	if err != nil {
		return Result{}, err
	}
	err = persist(ctx, func() error { return command(ctx, node, n, "disable", t.Action.Argv) })
	if m, ok := n.Manager(); err != nil && ok && slices.Equal(t.Action.Argv, m.Disable()) && !errors.Is(err, context.Canceled) {
		return Result{Detail: "not disabled: its service manager may try to start it at boot, which fails without its log directory: " + err.Error()}, nil
	}
	return Result{Detail: "disabled"}, err
}
