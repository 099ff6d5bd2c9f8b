package kafkaread

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// LogSizes returns the bytes that one broker stores of each of the given partitions, by topic.
func (b *Brokers) LogSizes(ctx context.Context, host string, port int, partitions map[string][]int32) (map[string]map[int32]int64, error) {
	var topics []kmsg.DescribeLogDirsRequestTopic
	out := make(map[string]map[int32]int64, len(partitions))
	for topic, numbers := range partitions {
		topics = append(topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: numbers})
		out[topic] = map[int32]int64{}
	}
	resp, err := b.nodeAt(host, port).describeLogDirs(ctx, topics)
	if err != nil {
		return nil, err
	}
	for _, dir := range resp.Dirs {
		for _, topic := range dir.Topics {
			for _, p := range topic.Partitions {
				if sizes := out[topic.Topic]; sizes != nil && !p.IsFuture {
					sizes[p.Partition] = p.Size
				}
			}
		}
	}
	return out, nil
}

func (n *node) describeLogDirs(ctx context.Context, topics []kmsg.DescribeLogDirsRequestTopic) (*kmsg.DescribeLogDirsResponse, error) {
	req := kmsg.NewPtrDescribeLogDirsRequest()
	req.Topics = topics
	resp, err := ask[*kmsg.DescribeLogDirsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("DescribeLogDirs at %s: %w", n.addr, err)
	}
	return resp, nil
}
