package survey

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// retireCommands checks the stop command of each ZooKeeper server without running it.
func retireCommands(ctx context.Context, s *findings.Survey, memory *Cache, now time.Time) {
	s.RetireCommands = map[string]facts.Fact[[]findings.Unusable]{}
	for _, server := range s.Migration.ZooKeeper.Retire.Servers {
		server.ID = -server.ID // the cache is keyed by ID, and no Kafka node has a negative one
		fingerprint := fmt.Sprint(server.Address(), server.Commands)
		seen, cached := memory.load(server, fingerprint, now)
		if !cached {
			seen.Unusable = fact(ctx, "programs on "+server.Host, func(ctx context.Context) ([]findings.Unusable, error) {
				host, err := remote.Open(server.Access)
				if err != nil {
					return nil, err
				}
				return looker{machine: host, node: server}.commands(ctx)
			})
			memory.keep(server, fingerprint, seen, now)
		}
		s.RetireCommands[server.Address()] = seen.Unusable
	}
}
