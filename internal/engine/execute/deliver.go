package execute

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"migrator/internal/config"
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
			return fmt.Errorf("previous content of %s on %s: %w", t.Action.Path, label(n), err)
		}
	}
	limited, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	err := persist(limited, func() error { return deliver.To(limited, node, n, change) })
	if err == nil || t.Action.Before == "" || ctx.Err() != nil {
		return err
	}
	if failed := node.WriteFile(ctx, t.Action.Path, change.Before, remote.WriteOptions{Expect: remote.Expect{SHA256: t.Action.After}}); failed != nil {
		return fmt.Errorf("%w; %s could not be restored either: %w", err, t.Action.Path, failed)
	}
	return err
}

// deliver comes before a step replaces a node's file, because the file shows that the step is done.
func (q *Quorum) deliver(ctx context.Context, m member, after []byte) error {
	if m.Deliver == nil {
		return nil
	}
	before, err := m.disk.ReadFile(ctx, m.Properties)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return deliver.To(ctx, m.disk, m.Node, deliver.Change{Migration: q.Cluster.Name, ClusterID: q.Plan.ClusterID, Before: before, After: after})
}
