package readiness

import (
	"context"
	"log/slog"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/preflight"
)

// parallel bounds the memory: each preflight holds a whole ZooKeeper tree.
const parallel = 4

// Check runs the preflight of every migration. It fails only if ctx ends.
func Check(ctx context.Context, migrations []config.Migration, log *slog.Logger) (Report, error) {
	results := make([]Result, len(migrations))
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, m := range migrations {
		group.Go(func() error {
			_ = secrets.Fill(ctx, m) // the check that needs a missing secret reports it
			doc, err := preflight.Run(ctx, m, log, func(int, int) {})
			results[i] = Result{Migration: m, Report: doc, Err: err}
			return ctx.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return Report{}, err
	}
	return Of(results, time.Now()), nil
}
