package deliver

import (
	"context"

	"migrator/internal/config"
	"migrator/internal/remote"
)

// TryWrites fails if a file that a change of the node's configs writes could not be written.
func TryWrites(ctx context.Context, host remote.Node, n config.Node) error {
	paths := []string{n.Properties}
	switch d := n.Deliver; {
	case d == nil:
	case d.EnvFile != "":
		paths = append(paths, d.EnvFile)
	case n.Composed():
		paths = append(paths, d.Override)
	}
	for _, path := range paths {
		if err := host.WriteFile(ctx, path, nil, remote.WriteOptions{Trial: true}); err != nil {
			return err
		}
	}
	return nil
}
