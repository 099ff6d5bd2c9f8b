package kafkaread

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// A partition can have thousands of producers, so their requests are smaller than those for offsets.
const partitionsPerProducerRequest = 500

// Producer is the position of an idempotent producer in one partition.
type Producer struct{ Epoch, LastSequence int32 }

// Producers has the idempotent producers of one partition, by producer ID.
type Producers map[int64]Producer

// ReadableTopics tells for each topic whether migrator may describe its producers. Unlike a denied
// request, the question leaves no line in the authorizer's log.
func (b *Brokers) ReadableTopics(ctx context.Context, address string) (map[string]bool, error) {
	resp, err := ask[*kmsg.MetadataResponse](ctx, b.node(address), &kmsg.MetadataRequest{IncludeTopicAuthorizedOperations: true})
	if err != nil {
		return nil, err
	}
	readable := map[string]bool{}
	for _, topic := range resp.Topics {
		if topic.Topic != nil {
			readable[*topic.Topic] = topic.AuthorizedOperations&(1<<kmsg.ACLOperationRead) != 0
		}
	}
	return readable, nil
}

// Producers omits the partitions that the broker cannot describe.
func (b *Brokers) Producers(ctx context.Context, address string, partitions []*facts.Partition) (map[facts.PartitionKey]Producers, error) {
	out := map[facts.PartitionKey]Producers{}
	for chunk := range slices.Chunk(partitions, partitionsPerProducerRequest) {
		resp, err := ask[*kmsg.DescribeProducersResponse](ctx, b.node(address), describeProducers(chunk))
		if err != nil {
			return out, err
		}
		for _, topic := range resp.Topics {
			for _, p := range topic.Partitions {
				if p.ErrorCode != 0 {
					continue
				}
				producers := Producers{}
				for _, active := range p.ActiveProducers {
					producers[active.ProducerID] = Producer{active.ProducerEpoch, active.LastSequence}
				}
				out[facts.PartitionKey{Topic: topic.Topic, Partition: p.Partition}] = producers
			}
		}
	}
	return out, nil
}

func describeProducers(partitions []*facts.Partition) *kmsg.DescribeProducersRequest {
	req := kmsg.NewPtrDescribeProducersRequest()
	for i, p := range partitions {
		if i == 0 || p.Topic != partitions[i-1].Topic {
			req.Topics = append(req.Topics, kmsg.DescribeProducersRequestTopic{Topic: p.Topic})
		}
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, p.Partition)
	}
	return req
}

// RecordsSince counts the records that these producers have written since an earlier answer.
func (now Producers) RecordsSince(earlier Producers) (records int64) {
	const sequences = 1 << 31 // they wrap around
	for id, p := range now {
		last := int64(-1)
		if before, known := earlier[id]; known && before.Epoch == p.Epoch {
			last = int64(before.LastSequence)
		}
		records += (int64(p.LastSequence) - last + sequences) % sequences
	}
	return records
}
