package nodectl

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
	"migrator/internal/remote/noderead"
)

// RequireRestartable keeps a node running if its restart would fail or harm another service.
func RequireRestartable(ctx context.Context, m config.Migration, node remote.Node, n config.Node, stop []string) error {
	if err := deliver.CheckRestart(ctx, node, n); err != nil {
		return fmt.Errorf("%w: %w", ErrNotBegun, err)
	}
	if n.Access.IsManual() {
		return nil
	}
	if n.Role == cluster.Controller {
		if err := requireFormatted(ctx, m, node, n); err != nil {
			return err
		}
	}
	if err := RequireIndependent(ctx, m, node, n, stop, ForRestart); err != nil {
		return err
	}
	if err := RequireAdmissible(ctx, m, node, n); err != nil {
		return err
	}
	return requireLoadable(ctx, m, node, n)
}

// requireFormatted keeps a controller running unless the start guard would let it start again.
func requireFormatted(ctx context.Context, m config.Migration, node remote.Node, n config.Node) error {
	emptied, err := readEmptied(ctx, node, n)
	if emptied {
		return fmt.Errorf("%w: %s could not be started again, because a log directory has no meta.properties: check its volumes and its log_dirs", ErrNotBegun, Label(n))
	}
	if err == nil || isWaived(m, uninspectedFiles) || isStopped(ctx, n, node) {
		return nil
	}
	return fmt.Errorf("%w: cannot check that %s would start again: %w. Let migrator read its log directories, or check them manually and waive %s in migrations.yaml", ErrNotBegun, Label(n), err, uninspectedFiles)
}

// isStopped reports that a node is known to be down, so that a stop takes nothing away.
func isStopped(ctx context.Context, n config.Node, node remote.Node) bool {
	running, err := IsRunning(ctx, n, node)
	return err == nil && !running
}

func isWaived(m config.Migration, code string) bool {
	return slices.ContainsFunc(m.Waivers, func(w config.Waiver) bool { return w.Code == code })
}

// rejectedPod is the finding whose waiver allows a stop without the dry run of the next pod.
const rejectedPod = "MIG465"

// RequireAdmissible keeps a pod running if its StatefulSet may be unable to create it again.
func RequireAdmissible(ctx context.Context, m config.Migration, node remote.Node, n config.Node) error {
	pod := remote.KubeOf(node)
	if pod == nil || isWaived(m, rejectedPod) {
		return nil
	}
	err := pod.CheckSuccessor(ctx)
	if err == nil || isStopped(ctx, n, node) {
		return nil
	}
	return fmt.Errorf("%w: %s may not start again: %w. Remove that cause, or waive %s in migrations.yaml if it affects only migrator's user", ErrNotBegun, Label(n), err, rejectedPod)
}

// uninspectedFiles is the finding whose waiver allows a restart without the check of the node's files.
const uninspectedFiles = "MIG360"

// requireLoadable keeps a node running if its next start would fail on a file or directory.
func requireLoadable(ctx context.Context, m config.Migration, node remote.Node, n config.Node) error {
	limit := max(m.Gates.MaxFactAge, DefaultPermitLifetime) * 2 / 3
	waived := isWaived(m, uninspectedFiles)
	if waived { // a timeout must leave the permit valid, or the waiver would not help
		limit /= 3
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	hazards, err := readStartupHazards(limited, node, n)
	if len(hazards) == 0 && (err == nil || waived) {
		return nil
	}
	switch running, unknown := IsRunning(ctx, n, node); {
	case unknown != nil:
		return fmt.Errorf("%w: %w", ErrNotBegun, unknown)
	case !running: // the stop takes nothing away
		return nil
	case err != nil:
		return fmt.Errorf("%w: cannot check that %s would start again: %w. Let migrator read its files, or check them manually and waive %s in migrations.yaml", ErrNotBegun, Label(n), err, uninspectedFiles)
	}
	files := slices.Sorted(maps.Keys(hazards))
	first := hazards[files[0]]
	return fmt.Errorf("%w: %s would fail at its next start because of %s: %s. %s %s lists all such files", ErrNotBegun, Label(n), files[0], first.Seen, first.Fix, cmdline.For(m.Name, "migrator preflight").Code())
}

func readStartupHazards(ctx context.Context, node remote.Node, n config.Node) (map[string]noderead.Hazard, error) {
	var dirs []string
	if n.Role == cluster.Broker {
		var err error
		if dirs, err = logDirsOf(ctx, node, n); err != nil {
			return nil, err
		}
	}
	return noderead.StartupHazards(ctx, node, n, dirs)
}
