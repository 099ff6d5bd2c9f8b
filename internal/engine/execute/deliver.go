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

// deliver completes a write on a node whose real file is generated.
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
	ctx, cancel := context.WithTimeout(ctx, e.m.Gates.StepTimeout)
	defer cancel()
	return persist(ctx, func() error { return deliver.To(ctx, node, n, change) })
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
