package execute

import (
	"context"
	"fmt"
	"path"
	"slices"

	"migrator/internal/config"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// archive moves a controller's folder aside: one that ever joined is never
// formatted again under the same directory.
func (e *Executor) archive(ctx context.Context, t Task) (Result, error) {
	n, node, err := e.node(t)
	if err != nil {
		return Result{}, err
	}
	res := Result{Detail: "moved to " + t.Action.Argv[len(t.Action.Argv)-1]}
	tried := false
	err = persist(ctx, func() error {
		running, err := mayRun(ctx, n, node)
		switch {
		case err != nil:
			return err
		case running:
			return fmt.Errorf("%s is still running, so its directory %s was not moved", label(n), t.Action.Path)
		}
		info, err := node.Stat(ctx, t.Action.Path)
		switch {
		case err != nil:
			return fmt.Errorf("%s on %s: %w", t.Action.Path, label(n), err)
		case info.Exists:
			tried = true
			err := command(ctx, node, n, "archive", t.Action.Argv)
			if err == nil || wayBroke(err) {
				return err
			}
			res.Detail, err = emptied(ctx, node, n, t.Action, err)
			return err
		case !tried:
			res.Detail = "there is no directory to move"
		}
		return nil
	})
	return res, err
}

// emptied keeps what a folder holds of the quorum in a folder within it. A volume of
// its own cannot be renamed where it is mounted, and a folder whose parent is not ours
// neither. What else lies there, such as lost+found, stays.
func emptied(ctx context.Context, node remote.Node, n config.Node, a plan.Action, refused error) (detail string, err error) {
	var there []string
	for _, name := range plan.QuorumFiles() {
		file := path.Join(a.Path, name)
		info, err := node.Stat(ctx, file)
		if err != nil {
			return "", fmt.Errorf("%s on %s: %w", file, label(n), err)
		}
		if info.Exists {
			there = append(there, file)
		}
	}
	if len(there) == 0 {
		return "the directory was left in place; it contains no quorum data", nil
	}
	err = command(ctx, node, n, "archive", []string{"mkdir", "-p", "--", a.Inside()})
	if err == nil {
		err = command(ctx, node, n, "archive", slices.Concat([]string{"mv", "--"}, there, []string{a.Inside()}))
	}
	if err != nil {
		return "", fmt.Errorf("%w; its contents cannot be moved into a subdirectory either: %w", refused, err)
	}
	return fmt.Sprintf("the directory cannot be renamed (%v), so its contents were moved to %s", refused, a.Inside()), nil
}

// checkPermanentStop tries, before a controller is stopped for good, what has to be done once
// no controller is left in the cluster.
func (e *Executor) checkPermanentStop(ctx context.Context, node remote.Node, n config.Node, step plan.Step) error {
	if err := checkArchivable(ctx, node, n, step); err != nil {
		return err
	}
	for _, path := range []string{"/controller", "/migration"} {
		limited, cancel := context.WithTimeout(ctx, lookLimit)
		may, err := e.zk.MayDelete(limited, path)
		cancel()
		if err == nil && !may { // a ZooKeeper that is silent says nothing of rights
			return fmt.Errorf("%s was not stopped, because ZooKeeper would not allow migrator to delete %s afterward: give migrator the brokers' ZooKeeper credentials, or grant it the delete permission on the parent znode", label(n), path)
		}
	}
	return nil
}

// checkArchivable tries what the move of a controller's folder needs.
func checkArchivable(ctx context.Context, node remote.Node, n config.Node, step plan.Step) error {
	for _, a := range step.Actions {
		if a.Kind != plan.Archive || a.Node == nil || *a.Node != n.ID {
			continue
		}
		err := persist(ctx, func() error {
			info, err := node.Stat(ctx, a.Path)
			if err != nil || !info.Exists {
				return err
			}
			within := makes(ctx, node, n, a.Inside())
			if within == nil || wayBroke(within) {
				return within
			}
			if beside := makes(ctx, node, n, a.Argv[len(a.Argv)-1]); beside != nil {
				return fmt.Errorf("%w; %w", within, beside)
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("%s was not stopped, because its directory %s could not be archived afterward: %w", label(n), a.Path, err)
		}
	}
	return nil
}

// makes tries whether a folder can be made at a place, and leaves none behind.
func makes(ctx context.Context, node remote.Node, n config.Node, folder string) error {
	if err := command(ctx, node, n, "test archiving on", []string{"mkdir", "-p", "--", folder}); err != nil {
		return err
	}
	return command(ctx, node, n, "test archiving on", []string{"rmdir", "--", folder})
}
