package nodectl

import (
	"context"
	"fmt"

	"migrator/internal/config"
	"migrator/internal/engine/permit"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// Disrupt performs an effect that takes something from the cluster, if the permit allows it
// now. Every stop, kill, znode deletion and feature change goes through it, once for each attempt.
func Disrupt(ctx context.Context, p *permit.Permit, effect func() error) error {
	if err := p.Check(ctx); err != nil {
		return fmt.Errorf("%w: %w", ErrNotBegun, err)
	}
	return effect()
}

// SendStop sends a stop or kill command. If lost is true, the connection broke and the command
// may have arrived. The caller must not send it again under the same permit.
func SendStop(ctx context.Context, p *permit.Permit, try Tries, node remote.Node, n config.Node, a plan.Action) (lost bool, err error) {
	err = try(ctx, func() error {
		return Disrupt(ctx, p, func() (err error) { lost, err = runOrLose(ctx, node, n, a); return err })
	})
	return lost, err
}
