package execute

import (
	"context"
	"fmt"
	"path"
	"slices"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// archive moves a controller's log directory to a backup location. A directory that has been part
// of a quorum is never formatted again.
func (e *Executor) archive(ctx context.Context, t Task, n config.Node, node remote.Node) (Result, error) {
	res := Result{Detail: "moved to " + t.Action.Argv[len(t.Action.Argv)-1]}
	tried := false
	err := nodectl.Persist(ctx, func() error {
		running, err := nodectl.MayRun(ctx, n, node)
		switch {
		case err != nil:
			return err
		case running:
			return fmt.Errorf("%s is still running, so its directory %s was not moved", nodectl.Label(n), t.Action.Path)
		}
		info, err := node.Stat(ctx, t.Action.Path)
		switch {
		case err != nil:
			return fmt.Errorf("%s on %s: %w", t.Action.Path, nodectl.Label(n), err)
		case info.Exists:
			tried = true
			err := nodectl.Run(ctx, node, n, "archive", t.Action.Argv)
			if err == nil || nodectl.IsTransient(err) {
				return err
			}
			res.Detail, err = archiveContents(ctx, node, n, t.Action, err)
			return err
		case !tried:
			res.Detail = "there is no directory to move"
		}
		return nil
	})
	return res, err
}

// archiveContents moves the quorum files into a subdirectory, for a directory that cannot be
// renamed because it is a mount point or its parent is not writable. Other entries, such as
// lost+found, stay in place.
func archiveContents(ctx context.Context, node remote.Node, n config.Node, a plan.Action, renameErr error) (detail string, err error) {
	var existing []string
	for _, name := range plan.QuorumFiles() {
		file := path.Join(a.Path, name)
		info, err := node.Stat(ctx, file)
		if err != nil {
			return "", fmt.Errorf("%s on %s: %w", file, nodectl.Label(n), err)
		}
		if info.Exists {
			existing = append(existing, file)
		}
	}
	if len(existing) == 0 {
		return "the directory was left in place; it contains no quorum data", nil
	}
	err = nodectl.Run(ctx, node, n, "archive", []string{"mkdir", "-p", "--", a.Inside()})
	if err == nil {
		err = nodectl.Run(ctx, node, n, "archive", slices.Concat([]string{"mv", "--"}, existing, []string{a.Inside()}))
	}
	if err != nil {
		return "", fmt.Errorf("%w; its contents cannot be moved into a subdirectory either: %w", renameErr, err)
	}
	return fmt.Sprintf("the directory cannot be renamed (%v), so its contents were moved to %s", renameErr, a.Inside()), nil
}

// checkPermanentStop runs before a controller is stopped permanently. It tests the operations that
// must succeed later, when the cluster has no controller.
func (e *Executor) checkPermanentStop(ctx context.Context, node remote.Node, n config.Node, step plan.Step) error {
	if err := checkArchivable(ctx, node, n, step); err != nil {
		return err
	}
	for _, path := range []string{"/controller", "/migration"} {
		limited, cancel := context.WithTimeout(ctx, nodectl.QueryLimit)
		allowed, err := e.zk.MayDelete(limited, path)
		cancel()
		if err == nil && !allowed { // an unreachable ZooKeeper does not imply a missing permission
			return fmt.Errorf("%s was not stopped, because ZooKeeper would not allow migrator to delete %s afterward: give migrator the brokers' ZooKeeper credentials, or grant it the delete permission on the parent znode", nodectl.Label(n), path)
		}
	}
	return nil
}

// checkArchivable verifies that a controller's log directory can be archived.
func checkArchivable(ctx context.Context, node remote.Node, n config.Node, step plan.Step) error {
	for _, a := range step.Actions {
		if a.Kind != plan.Archive || a.Node == nil || *a.Node != n.ID {
			continue
		}
		err := nodectl.Persist(ctx, func() error {
			info, err := node.Stat(ctx, a.Path)
			if err != nil || !info.Exists {
				return err
			}
			subdirErr := probeMkdir(ctx, node, n, a.Inside())
			if subdirErr == nil || nodectl.IsTransient(subdirErr) {
				return subdirErr
			}
			if siblingErr := probeMkdir(ctx, node, n, a.Argv[len(a.Argv)-1]); siblingErr != nil {
				return fmt.Errorf("%w; %w", subdirErr, siblingErr)
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("%s was not stopped, because its directory %s could not be archived afterward: %w", nodectl.Label(n), a.Path, err)
		}
	}
	return nil
}

// probeMkdir tests whether a directory can be created, and then removes it.
func probeMkdir(ctx context.Context, node remote.Node, n config.Node, dir string) error {
	if err := nodectl.Run(ctx, node, n, "test archiving on", []string{"mkdir", "-p", "--", dir}); err != nil {
		return err
	}
	return nodectl.Run(ctx, node, n, "test archiving on", []string{"rmdir", "--", dir})
}
