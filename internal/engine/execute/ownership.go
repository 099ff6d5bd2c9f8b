package execute

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// Files that are written or formatted under sudo belong to root, and a controller that runs as
// another user fails to open them. The controller's user is therefore resolved before the first
// write. Ownership is set after formatting and again before the start, which repairs an interrupted
// chown.

// fileOwner is the user that must own a node's properties file and log directories.
type fileOwner struct {
	nodectl.Account
	writerUID string // the uid that migrator writes as
}

func (e *Executor) ownerFor(ctx context.Context, t Task, n config.Node, node remote.Node) (fileOwner, bool, error) {
	if t.Step.Kind != plan.Provision {
		return fileOwner{}, false, nil // the node has already run with its existing files
	}
	a, err := e.accountFor(ctx, t, n, node)
	if err != nil || a.IsRootOrUnknown() {
		return fileOwner{}, false, err
	}
	writerUID, ok, err := nodectl.Query(ctx, n, node, []string{"id", "-u"})
	h := fileOwner{Account: a, writerUID: strings.TrimSpace(writerUID)}
	return h, ok && h.writerUID != a.UID, err
}

// accountFor caches the node's user for one step, whose first action is the write. A retry resolves
// the user again, because an operator may have corrected it.
func (e *Executor) accountFor(ctx context.Context, t Task, n config.Node, node remote.Node) (nodectl.Account, error) {
	if cached, ok := e.accounts.Load(n.ID); ok && t.Action.Kind != plan.Write && t.Try <= 1 {
		return cached.(nodectl.Account), nil
	}
	a, err := nodectl.ResolveAccount(ctx, n, node)
	if err == nil {
		e.accounts.Store(n.ID, a)
	}
	return a, err
}

// checkOwnership rejects the first write if the node could not read the file and migrator cannot
// change its owner.
func (e *Executor) checkOwnership(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	h, needed, err := e.ownerFor(ctx, t, n, node)
	if err != nil || !needed || h.writerUID == "0" {
		return err
	}
	readable := false
	if t.Action.Before != "" {
		file, err := nodectl.StatOwners(ctx, n, node, n.Properties)
		if err != nil {
			return err
		}
		readable = len(file) > 0 && h.CanRead(file[0])
	} else if readable, err = h.sharesGroup(ctx, n, node); err != nil {
		return err
	}
	if readable {
		return nil
	}
	return fmt.Errorf("%s runs as user %s, but migrator connects as user %s, which cannot change file ownership. Nothing was written. Connect as root (`become: [sudo, -n]`) or as the node's user", nodectl.Label(n), h.UID, h.writerUID)
}

// sharesGroup reports whether a new file would belong to one of the groups of the node's user.
func (h fileOwner) sharesGroup(ctx context.Context, n config.Node, node remote.Node) (bool, error) {
	dir, err := nodectl.StatOwners(ctx, n, node, path.Dir(n.Properties))
	if err != nil {
		return false, err
	}
	if len(dir) > 0 && dir[0].Mode&0o2000 != 0 {
		return slices.Contains(h.Groups, dir[0].GID), nil
	}
	writerGID, _, err := nodectl.Query(ctx, n, node, []string{"id", "-g"})
	return slices.Contains(h.Groups, strings.TrimSpace(writerGID)), err
}

// setOwnership makes a controller's user the owner of its properties file and log directories.
func (e *Executor) setOwnership(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	h, needed, err := e.ownerFor(ctx, t, n, node)
	if err != nil || !needed {
		return err
	}
	to := h.UID + ":" + h.GID
	err = h.GrantRead(ctx, n, node)
	for _, dir := range n.LogDirs {
		if err != nil {
			return err
		}
		dir = strings.TrimSuffix(dir, "/") + "/." // follow dir if it is a symlink, but no symlinks inside it
		alreadyOwned := false
		if h.writerUID != "0" { // a custom format command may have run as the node's user
			var perms []nodectl.FilePerm
			perms, err = nodectl.StatOwners(ctx, n, node, dir, dir+"/meta.properties")
			alreadyOwned = !slices.ContainsFunc(perms, func(o nodectl.FilePerm) bool { return o.UID != h.UID })
		}
		if err == nil && !alreadyOwned {
			err = nodectl.Chown(ctx, n, node, "chown", "-h", "-R", to, dir)
		}
	}
	return err
}
