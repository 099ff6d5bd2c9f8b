package nodectl

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/config"
	"migrator/internal/remote"
)

// FilePerm is the owner, group and mode of a path.
type FilePerm struct {
	UID, GID string
	Mode     uint64
}

// StatOwners returns the owner and mode of each path. It follows symlinks and omits missing paths.
func StatOwners(ctx context.Context, n config.Node, node remote.Node, paths ...string) ([]FilePerm, error) {
	text, _, err := Query(ctx, n, node, append([]string{"stat", "-L", "-c", "%u %g %a"}, paths...))
	if err != nil {
		return nil, err
	}
	var out []FilePerm
	for line := range strings.Lines(text) {
		f := strings.Fields(line)
		if len(f) != 3 {
			continue
		}
		mode, err := strconv.ParseUint(f[2], 8, 32)
		if err != nil {
			continue
		}
		out = append(out, FilePerm{f[0], f[1], mode})
	}
	return out, nil
}

// CanRead reports whether the user may read a file.
func (a Account) CanRead(o FilePerm) bool {
	switch {
	case o.UID == a.UID:
		return o.Mode&0o400 != 0
	case slices.Contains(a.Groups, o.GID):
		return o.Mode&0o040 != 0
	default:
		return o.Mode&0o004 != 0
	}
}

// GrantRead changes the owner of the properties file only if the user cannot read it.
func (a Account) GrantRead(ctx context.Context, n config.Node, node remote.Node) error {
	file, err := StatOwners(ctx, n, node, n.Properties)
	if err != nil || len(file) == 0 || a.CanRead(file[0]) {
		return err
	}
	return Chown(ctx, n, node, "chown", a.UID+":"+a.GID, n.Properties)
}

// Chown runs a chown or chmod command, without which the node could not read its files.
func Chown(ctx context.Context, n config.Node, node remote.Node, argv ...string) error {
	err := Persist(ctx, func() error { return Run(ctx, node, n, "change the owner of the files of", argv) })
	if err != nil {
		return fmt.Errorf("%w; the node cannot run without them: run %s as root on its host", err, cmdline.Of(argv).Code())
	}
	return nil
}
