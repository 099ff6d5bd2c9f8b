package kafkaread

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// MetadataAt is Metadata as one particular broker serves it.
func (b *Brokers) MetadataAt(ctx context.Context, host string, port int) (facts.Metadata, error) {
	n := b.nodeAt(host, port)
	resp, err := ask[*kmsg.MetadataResponse](ctx, n, kmsg.NewPtrMetadataRequest())
	if err != nil {
		return facts.Metadata{}, err
	}
	return metadataOf(resp)
}

// EpochEnd asks a partition's leader for the newest leader epoch up to the given one,
// and for the offset at which that epoch ends. A follower truncates by the same answer.
func (b *Brokers) EpochEnd(ctx context.Context, host string, port int, topic string, partition, epoch int32) (found int32, end int64, err error) {
	n := b.nodeAt(host, port)
	asked := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
	asked.Partition, asked.LeaderEpoch = partition, epoch
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	req.ReplicaID = -1
	req.Topics = []kmsg.OffsetForLeaderEpochRequestTopic{{Topic: topic, Partitions: []kmsg.OffsetForLeaderEpochRequestTopicPartition{asked}}}
	resp, err := ask[*kmsg.OffsetForLeaderEpochResponse](ctx, n, req)
	if err != nil {
		return 0, 0, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return 0, 0, fmt.Errorf("OffsetForLeaderEpoch at %s: the response does not name the partition", n.addr)
	}
	answer := resp.Topics[0].Partitions[0]
	if err := codeErr(answer.ErrorCode); err != nil {
		return 0, 0, fmt.Errorf("OffsetForLeaderEpoch at %s: %w", n.addr, err)
	}
	return answer.LeaderEpoch, answer.EndOffset, nil
}
