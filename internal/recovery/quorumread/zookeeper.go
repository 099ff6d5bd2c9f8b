package quorumread

import (
	"context"

	"migrator/internal/kafka/facts"
	"migrator/internal/remote/connect"
)

// zooKeeperView is zero if ZooKeeper is unreachable. That proves nothing, and must not prevent a
// recovery: it is off after a migration.
type zooKeeperView struct {
	holder facts.Holder
	// These describe /migration, and are set only while a broker holds /controller.
	migrated, migrationMissing bool
}

// superseded reports that a broker holds /controller after the metadata migration. If the controllers
// have metadata logs, a missing /migration also shows a rollback.
func (z zooKeeperView) superseded(haveLogs bool) bool {
	return z.migrated || haveLogs && z.migrationMissing
}

func (r *Reader) readZooKeeper(ctx context.Context) (z zooKeeperView) {
	if r.cluster.QuorumOnly {
		return z
	}
	zk, err := connect.Reader(r.cluster.ZooKeeper, hostTimeout)
	if err != nil {
		return z
	}
	defer zk.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	holder, err := zk.Controller(ctx)
	if err != nil {
		return z
	}
	if z.holder.Present = holder.Present; holder.HeldByKRaft() {
		z.holder.KRaftEpoch = holder.KRaftEpoch
	}
	if znode, err := zk.Migration(ctx); err == nil && holder.Ephemeral {
		z.migrated, z.migrationMissing = znode.Offset > 0, !znode.Present
	}
	return z
}
