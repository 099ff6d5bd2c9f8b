package execute

import (
	"context"
	"fmt"

	"migrator/internal/base/humanize"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
	"migrator/internal/remote/noderead"
)

// beginsRestart reports whether a stop is the first half of a planned restart. An emergency stop or a
// permanent one must not depend on whether the node could start again.
func beginsRestart(t Task, n config.Node) bool {
	return canWait(t) && t.Step.Starts(n.ID)
}

// requireRestartable keeps a node running if its next start would be refused.
func requireRestartable(ctx context.Context, node remote.Node, n config.Node) error {
	if err := deliver.CheckRestart(ctx, node, n); err != nil {
		return fmt.Errorf("%w: %w", ErrNotBegun, err)
	}
	if n.Access.IsManual() {
		return nil
	}
	if n.Role == cluster.Broker {
		return requireLoadable(ctx, node, n)
	}
	if emptied, _ := readEmptied(ctx, node, n); emptied {
		return fmt.Errorf("%w: %s could not be started again, because a log directory has no meta.properties: check its volumes and its log_dirs", ErrNotBegun, label(n))
	}
	return nil
}

// requireLoadable finds a directory that has appeared since preflight. Log directories that cannot
// be listed are left to preflight, which warns of them.
func requireLoadable(ctx context.Context, node remote.Node, n config.Node) error {
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	dirs, _ := logDirsOf(ctx, node, n)
	for _, dir := range dirs {
		if listing, _ := noderead.ListLogDir(ctx, node, dir); len(listing.Unloadable) > 0 {
			return fmt.Errorf("%w: %s would exit at its next start, because Kafka accepts only partitions in %s: move %s out of that directory", ErrNotBegun, label(n), dir, humanize.List(listing.Unloadable, 5))
		}
	}
	return nil
}

// requireNoDependents keeps a permanent stop from taking other services with it, such as a broker
// whose unit has Requires=zookeeper.service.
func requireNoDependents(ctx context.Context, host remote.Node, stop []string) error {
	manager, ok := config.ManagerOfCommand(stop, "stop")
	if !ok {
		manager, ok = config.ManagerOfCommand(stop, "disable") // with --now
	}
	if !ok || manager.Kind != "systemd" {
		return nil
	}
	services, err := noderead.StoppedWith(ctx, host, manager)
	switch {
	case err != nil:
		return fmt.Errorf("%w: cannot determine what systemd would stop with %s: %w", ErrNotBegun, manager.Unit, err)
	case len(services) > 0:
		return fmt.Errorf("%w: systemd would also stop %s: remove %s from Requires, Requisite, BindsTo and PartOf in the unit files, and run systemctl daemon-reload, which restarts nothing", ErrNotBegun, humanize.List(services, 5), manager.Unit)
	}
	return nil
}
