package survey

import (
	"context"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/zksync"
	"migrator/internal/preflight/draft"
	"migrator/internal/zkread"
)

// estimate returns nil if ZooKeeper does not allow the measurement.
func estimate(ctx context.Context, zk *zkread.Reader) *draft.Estimates {
	counts, countErr := zk.Counts(ctx)
	trips, err := zk.RoundTrips(ctx)
	if countErr != nil || err != nil {
		return nil
	}
	size := facts.ZKSize{Topics: counts.Topics, Users: counts.Users, ACLResources: counts.ACLResources, Read: trips.Read, Write: trips.Write}
	return &draft.Estimates{Failover: zksync.Cost{ZKSize: size}.FailoverInLoad()}
}
