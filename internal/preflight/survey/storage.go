package survey

import (
	"context"
	"errors"
	"path"
	"strings"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/preflight/findings"
)

// storageScript prints the file system and the real path of $1, of which only a parent may exist.
const storageScript = `p=$1; while [ -n "$p" ] && [ ! -e "$p" ]; do p=${p%/*}; done
type=$(stat -f -c %T "$p/") && real=$(readlink -f "$p/") && printf '%s\t%s\n' "$type" "${real%/}${1#"$p"}"`

func (l looker) storage(ctx context.Context, dir string) (findings.Storage, error) {
	text, _, err := l.output(ctx, []string{"sh", "-c", storageScript, "sh", dir}, 0)
	fileSystem, resolved, ok := strings.Cut(strings.TrimSuffix(text, "\n"), "\t")
	if err == nil && !ok {
		err = errors.New("stat did not name the file system")
	}
	storage := findings.Storage{Resolved: resolved, FileSystem: fileSystem}
	if log, _ := l.machine.Stat(ctx, path.Join(dir, kraftlog.Folder)); log.Mode&0o011 != 0 {
		info, _ := l.machine.Stat(ctx, dir) // it was just entered
		storage.Shared = info.Mode&0o011 != 0
	}
	return storage, err
}
