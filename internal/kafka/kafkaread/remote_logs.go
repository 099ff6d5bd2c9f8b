package kafkaread

import (
	"context"
	"errors"

	"migrator/internal/kafka/facts"
)

// RemoteRange is the part of a partition that one replica knows to be in remote storage.
type RemoteRange struct {
	LogStart int64
	// LastTiered is facts.NoOffset without such a part, and unsupportedOffset before Kafka 3.9.
	LastTiered int64
}

// Empty reports that no retained record is known to be in remote storage.
func (r RemoteRange) Empty() bool { return r.LastTiered < r.LogStart }

// RemoteRanges has one broker's ranges.
type RemoteRanges map[facts.PartitionKey]RemoteRange

// RemoteRanges asks any replica. It omits the partitions that the broker does not answer for.
func (b *Brokers) RemoteRanges(ctx context.Context, address string, partitions []*facts.Partition) (RemoteRanges, error) {
	starts, startsErr := b.replicaOffsets(ctx, address, earliestOffset, partitions)
	lasts, lastsErr := b.replicaOffsets(ctx, address, latestTieredOffset, partitions)
	ranges := RemoteRanges{}
	for key, last := range lasts {
		if start, answered := starts[key]; answered {
			ranges[key] = RemoteRange{LogStart: start, LastTiered: last}
		}
	}
	return ranges, errors.Join(startsErr, lastsErr)
}
