package execute

import (
	"context"

	"github.com/go-zookeeper/zk"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/nodectl"
)

// clearQuotas writes the removals that Kafka has skipped, and describes the outcome. No notification
// is needed, because every broker restarts. A quota is no reason to stay without a controller, so a
// failure does not fail the action.
func clearQuotas(ctx context.Context, z *ZNodes, t Task) string {
	names := sanitize.Cause(humanize.List(t.StaleQuotas, 10))
	err := nodectl.Disrupt(ctx, t.Permit, func() error {
		for _, path := range t.StaleQuotas {
			if _, err := call(ctx, func() (*zk.Stat, error) { return z.conn.Set(z.full(path), []byte(`{"version":1,"config":{}}`), -1) }); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return "remove the quotas in " + names + " again, because they could not be cleared (" + sanitize.Cause(err.Error()) + ")"
	}
	return "removed quotas cleared in " + names
}
