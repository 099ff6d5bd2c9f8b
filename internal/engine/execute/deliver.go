package execute

import (
	"context"
	"fmt"

	"migrator/internal/config"
	"migrator/internal/engine/nodectl"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
)

// deliver completes a write on a node whose real file is generated. If it fails, the
// file is restored: the write counts as not done, and a retry expects the old content.
func (e *Executor) deliver(ctx context.Context, t Task, n config.Node, node remote.Node, after []byte) error {
	if n.Deliver == nil {
		return nil
	}
	change := deliver.Change{Migration: e.m.Name, ClusterID: t.ClusterID, After: after}
	if t.Action.Before != "" {
		var err error
		if change.Before, err = e.blobs.Get(t.Action.Before); err != nil {
			return fmt.Errorf("previous content of %s on %s: %w", t.Action.Path, nodectl.Label(n), err)
		}
	}
	limited, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	err := nodectl.Persist(limited, func() error { return deliver.To(limited, node, n, change) })
	if err == nil || t.Action.Before == "" || ctx.Err() != nil {
		return err
	}
	if failed := node.WriteFile(ctx, t.Action.Path, change.Before, remote.WriteOptions{Expect: remote.Expect{SHA256: t.Action.After}}); failed != nil {
		return fmt.Errorf("%w; %s could not be restored either: %w", err, t.Action.Path, failed)
	}
	return err
}
