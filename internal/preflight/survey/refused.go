package survey

import (
	"context"
	"time"

	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
	"migrator/internal/zkread"
)

func refusedWrites(ctx context.Context, zk *zkread.Reader, snap facts.Snapshot) facts.Fact[[]string] {
	const source = "no-op writes to ZooKeeper"
	begun := time.Now()
	writes, err := observe.DeniedWrites(ctx, zk, snap)
	return factOf(writes, source, begun, err)
}
