package kafkaread

import (
	"context"
	"fmt"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// LogSizes returns the bytes that one broker stores of each of the given partitions, by topic.
func (b *Brokers) LogSizes(ctx context.Context, host string, port int, partitions map[string][]int32) (map[string]map[int32]int64, error) {
	n, err := b.node(net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return nil, err
	}
	req := kmsg.NewPtrDescribeLogDirsRequest()
	out := make(map[string]map[int32]int64, len(partitions))
	for topic, numbers := range partitions {
		req.Topics = append(req.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: topic, Partitions: numbers})
		out[topic] = map[int32]int64{}
	}
	resp, err := ask[*kmsg.DescribeLogDirsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("DescribeLogDirs at %s: %w", n.addr, err)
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
