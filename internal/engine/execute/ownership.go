package execute

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/config"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// What is written and formatted for a controller belongs to whoever did it, which
// behind sudo is root, and a controller that runs as its own user dies of it. So
// that user is known before the first write, and gets its file and folders after
// format and again before the start: whatever was cut off in between is mended.

// fileOwner is who gets a node's file and folders; none where nobody needs to.
type fileOwner struct {
	account
	me string // the uid of who writes
}

func (e *Executor) ownerFor(ctx context.Context, t Task, n config.Node, node remote.Node) (fileOwner, bool, error) {
	if t.Step.Kind != plan.Provision {
		return fileOwner{}, false, nil // what lies there has served before
	}
	a, err := e.accountFor(ctx, t, n, node)
	if err != nil || a.free() {
		return fileOwner{}, false, err
	}
	me, ok, err := answer(ctx, n, node, []string{"id", "-u"})
	h := fileOwner{account: a, me: strings.TrimSpace(me)}
	return h, ok && h.me != a.uid, err
}

// accountFor asks once a step, whose first action is the write, and again at a
// retry: a person may have changed what was wrong.
func (e *Executor) accountFor(ctx context.Context, t Task, n config.Node, node remote.Node) (account, error) {
	if known, ok := e.accounts.Load(n.ID); ok && t.Action.Kind != plan.Write && t.Try <= 1 {
		return known.(account), nil
	}
	a, err := runsAs(ctx, n, node)
	if err == nil {
		e.accounts.Store(n.ID, a)
	}
	return a, err
}

// checkOwnership refuses a first write that the node could not read and that may not
// be given to it.
func (e *Executor) checkOwnership(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	h, needed, err := e.ownerFor(ctx, t, n, node)
	if err != nil || !needed || h.me == "0" {
		return err
	}
	fits := false
	if t.Action.Before != "" {
		file, err := owners(ctx, n, node, n.Properties)
		if err != nil {
			return err
		}
		fits = len(file) > 0 && h.reads(file[0])
	} else if fits, err = h.shares(ctx, n, node); err != nil {
		return err
	}
	if fits {
		return nil
	}
	return fmt.Errorf("%s runs as user %s, but migrator connects as user %s, which cannot change file ownership. Nothing was written. Connect as root (`become: [sudo, -n]`) or as the node's user, then run `migrator retry`", label(n), h.uid, h.me)
}

// shares: a new file gets a group that is one of the node's user.
func (h fileOwner) shares(ctx context.Context, n config.Node, node remote.Node) (bool, error) {
	folder, err := owners(ctx, n, node, path.Dir(n.Properties))
	if err != nil {
		return false, err
	}
	if len(folder) > 0 && folder[0].mode&0o2000 != 0 {
		return slices.Contains(h.groups, folder[0].gid), nil
	}
	mine, _, err := answer(ctx, n, node, []string{"id", "-g"})
	return slices.Contains(h.groups, strings.TrimSpace(mine)), err
}

// setOwnership gives a controller's file and folders to the user that it runs as.
func (e *Executor) setOwnership(ctx context.Context, t Task, n config.Node, node remote.Node) error {
	h, needed, err := e.ownerFor(ctx, t, n, node)
	if err != nil || !needed {
		return err
	}
	to := h.uid + ":" + h.gid
	file, err := owners(ctx, n, node, n.Properties)
	if err == nil && len(file) > 0 && !h.reads(file[0]) {
		err = chownPath(ctx, n, node, "chown", to, n.Properties)
	}
	for _, dir := range n.LogDirs {
		if err != nil {
			return err
		}
		dir = strings.TrimSuffix(dir, "/") + "/." // what a link leads to, and no link in it
		has := false
		if h.me != "0" { // its own format command may have run as that user
			var seen []owned
			seen, err = owners(ctx, n, node, dir, dir+"/meta.properties")
			has = !slices.ContainsFunc(seen, func(o owned) bool { return o.uid != h.uid })
		}
		if err == nil && !has {
			err = chownPath(ctx, n, node, "chown", "-h", "-R", to, dir)
		}
	}
	return err
}

func chownPath(ctx context.Context, n config.Node, node remote.Node, argv ...string) error {
	err := persist(ctx, func() error { return command(ctx, node, n, "change the owner of the files of", argv) })
	if err != nil {
		return fmt.Errorf("%w; the node cannot run without them: run `%s` as root on its host, then run `migrator retry`", err, strings.Join(argv, " "))
	}
	return nil
}

// owned is whose a path is, and who else may read it.
type owned struct {
	uid, gid string
	mode     uint64
}

// owners looks at paths after following links; one that is not there is left out.
func owners(ctx context.Context, n config.Node, node remote.Node, paths ...string) ([]owned, error) {
	text, _, err := answer(ctx, n, node, append([]string{"stat", "-L", "-c", "%u %g %a"}, paths...))
	if err != nil {
		return nil, err
	}
	var out []owned
	for line := range strings.Lines(text) {
		f := strings.Fields(line)
		if len(f) != 3 {
			continue
		}
		mode, err := strconv.ParseUint(f[2], 8, 32)
		if err != nil {
			continue
		}
		out = append(out, owned{f[0], f[1], mode})
	}
	return out, nil
}

func (h fileOwner) reads(o owned) bool {
	switch {
	case o.uid == h.uid:
		return o.mode&0o400 != 0
	case slices.Contains(h.groups, o.gid):
		return o.mode&0o040 != 0
	default:
		return o.mode&0o004 != 0
	}
}
