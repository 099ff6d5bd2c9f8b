package nodectl

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
	"migrator/internal/remote/noderead"
)

// diskReadLimit allows for several commands, each of which may open its own connection.
const diskReadLimit = 3 * QueryLimit

// ErrUnsafeStart means that the guard has withheld a start command.
var ErrUnsafeStart = errors.New("its data may be missing")

// guardStart returns nil if a stopped node may start. emptied and unreadable are the result of
// reading its log directories immediately before the start command.
func guardStart(p gates.StartPermit, n config.Node, emptied bool, unreadable error) error {
	if p.Allows(emptied, unreadable == nil) {
		return nil
	}
	why := "a log directory has no meta.properties. Mount its volumes, or follow the procedure for a lost disk"
	if unreadable != nil {
		why = fmt.Sprintf("its log directories cannot be read (%v). Make them readable, or check the data and start the node manually", unreadable)
	}
	err := fmt.Errorf("%s stays stopped because %w: %s", Label(n), ErrUnsafeStart, why)
	if n.Role == cluster.Broker { // a newer poll may show that no partition depends on it
		return fmt.Errorf("%w: %w", ErrNotBegun, err)
	}
	return err
}

// SendStart is the only function that sends a start command. Each attempt is guarded, because a
// host may return without its volumes. If lost is true, the command may have arrived.
func SendStart(ctx context.Context, p gates.StartPermit, try Tries, node remote.Node, n config.Node, argv []string) (lost bool, err error) {
	err = try(ctx, func() error {
		if err := deliver.CheckRestart(ctx, node, n); err != nil {
			return err
		}
		if err := checkData(ctx, p, node, n); err != nil {
			return err
		}
		err := Run(ctx, node, n, string(plan.Start), argv)
		if RanAndFailed(err) && resetsFailedUnit(ctx, n, node) {
			err = Run(ctx, node, n, string(plan.Start), argv)
		}
		// The process decides. A command that stays in the foreground must not start a second one.
		arrived := errors.As(err, new(*remote.StillRunningError)) || RanAndFailed(err) && RunsAlready(ctx, n, node)
		if lost = errors.Is(err, remote.ErrLost); lost || arrived {
			return nil
		}
		return err
	})
	return lost, err
}

// resetsFailedUnit reports whether it has reset the start limit of a failed systemd unit. After a
// crash loop, that limit rejects every start, also with a corrected file.
func resetsFailedUnit(ctx context.Context, n config.Node, node remote.Node) bool {
	m, _ := n.Manager()
	if m.Kind != "systemd" {
		return false
	}
	_, failed, _ := QueryManager(ctx, n, node, m, "is-failed", m.Unit)
	return failed && Run(ctx, node, n, "reset", m.Command("reset-failed", m.Unit)) == nil
}

// checkData reads a node's log directories and applies the guard.
func checkData(ctx context.Context, p gates.StartPermit, node remote.Node, n config.Node) error {
	if emptied, err := readEmptied(ctx, node, n); err == nil && p.Allows(emptied, true) {
		return nil
	}
	// The directories count as unreadable only on a host that responds. Otherwise, the host could
	// return between the failed read and the command.
	switch running, _, err := State(ctx, n, node); {
	case IsTransient(err):
		return err
	case err == nil && running: // the command only removes the stop mark of a pod
		return nil
	}
	emptied, err := readEmptied(ctx, node, n)
	return guardStart(p, n, emptied, err)
}

// readEmptied reports whether a log directory has no meta.properties.
func readEmptied(ctx context.Context, node remote.Node, n config.Node) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, diskReadLimit)
	defer cancel()
	dirs, err := logDirsOf(ctx, node, n)
	if err != nil {
		return false, err
	}
	metas, err := noderead.MetaProperties(ctx, node, dirs)
	return slices.ContainsFunc(metas, func(m noderead.Meta) bool { return !m.Exists }), err
}

func logDirsOf(ctx context.Context, node remote.Node, n config.Node) ([]string, error) {
	if len(n.LogDirs) > 0 {
		return n.LogDirs, nil
	}
	file, err := node.ReadFile(ctx, n.Properties)
	if err != nil {
		return nil, err
	}
	return configgen.LogDirs(file)
}
