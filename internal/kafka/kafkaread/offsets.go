package kafkaread

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/facts"
)

// Small requests keep a broker's request handlers, and the connection of the polls, available.
const (
	partitionsPerRequest = 5000
	groupsPerRequest     = 200
	// Before Kafka 3.0, each group needs its own request. A broker handles the requests of one
	// connection in turn, so pipelining hides the network's latency without adding concurrency.
	pipelinedRequests = 16
)

// PartitionOffset is one offset. From Kafka 4.2 on, a committed offset has only the TopicID.
type PartitionOffset struct {
	Topic, TopicID string
	Partition      int32
	Offset         int64
}

// EndOffsets asks a leader for the last stable offsets. It omits the partitions that the broker
// does not lead in the given epoch.
func (b *Brokers) EndOffsets(ctx context.Context, address string, partitions []*facts.Partition) ([]PartitionOffset, error) {
	return b.node(address).listOffsets(ctx, consumerReplica, latestOffset, partitions)
}

// LogEnds asks any replica for its log end offsets. It omits the partitions that are in another epoch there.
func (b *Brokers) LogEnds(ctx context.Context, address string, partitions []*facts.Partition) (map[facts.PartitionKey]int64, error) {
	return b.replicaOffsets(ctx, address, latestOffset, partitions)
}

func (b *Brokers) replicaOffsets(ctx context.Context, address string, which int64,
	partitions []*facts.Partition) (map[facts.PartitionKey]int64, error) {
	offsets, err := b.node(address).listOffsets(ctx, debuggingReplica, which, partitions)
	ends := make(map[facts.PartitionKey]int64, len(offsets))
	for _, p := range offsets {
		ends[facts.PartitionKey{Topic: p.Topic, Partition: p.Partition}] = p.Offset
	}
	return ends, err
}

// The replica IDs of ListOffsets. Kafka ignores the isolation level of the second.
const (
	consumerReplica  = -1
	debuggingReplica = -2
)

// The timestamps with which ListOffsets asks for a special offset.
const (
	latestOffset       = -1
	earliestOffset     = -2
	latestTieredOffset = -5 // from Kafka 3.9
)

// unsupportedOffset is the answer of a broker that does not know the timestamp.
const unsupportedOffset = facts.NoOffset - 1

func (n *node) listOffsets(ctx context.Context, replica int32, which int64, partitions []*facts.Partition) ([]PartitionOffset, error) {
	out := make([]PartitionOffset, 0, len(partitions))
	for chunk := range slices.Chunk(partitions, partitionsPerRequest) {
		req := kmsg.NewPtrListOffsetsRequest()
		req.Topics = make([]kmsg.ListOffsetsRequestTopic, 0, len(chunk))
		req.ReplicaID, req.IsolationLevel = replica, 1 // read_committed
		for i, p := range chunk {
			if i == 0 || p.Topic != chunk[i-1].Topic {
				req.Topics = append(req.Topics, kmsg.ListOffsetsRequestTopic{Topic: p.Topic})
			}
			topic := &req.Topics[len(req.Topics)-1]
			topic.Partitions = append(topic.Partitions, kmsg.ListOffsetsRequestTopicPartition{
				Partition: p.Partition, CurrentLeaderEpoch: p.LeaderEpoch, Timestamp: which})
		}
		resp, err := ask[*kmsg.ListOffsetsResponse](ctx, n, req)
		if err != nil {
			return out, err
		}
		for _, topic := range resp.Topics {
			for _, p := range topic.Partitions {
				switch p.ErrorCode {
				case 0:
					out = append(out, PartitionOffset{Topic: topic.Topic, Partition: p.Partition, Offset: p.Offset})
				case kerr.UnsupportedVersion.Code:
					out = append(out, PartitionOffset{Topic: topic.Topic, Partition: p.Partition, Offset: unsupportedOffset})
				}
			}
		}
	}
	return out, nil
}

// Group is a consumer group as its coordinator reports it.
type Group struct {
	HasMembers, Rebalancing bool
	Read, Denied            bool
	Offsets                 []PartitionOffset
}

// Groups returns the consumer groups that one broker coordinates, with the offsets of those that
// are wanted. With an error, the result is incomplete. The critical groups are therefore read
// first, and the groups without members last.
func (b *Brokers) Groups(ctx context.Context, address string, wanted, critical func(group string) bool) (map[string]*Group, error) {
	n := b.node(address)
	list, err := ask[*kmsg.ListGroupsResponse](ctx, n, kmsg.NewPtrListGroupsRequest())
	if err != nil {
		return nil, err
	}
	groups := map[string]*Group{}
	var first, active, idle []string
	for _, g := range list.Groups {
		if groups[g.Group] != nil || !slices.Contains([]string{"", "consumer", "streams"}, g.ProtocolType) {
			continue
		}
		rebalancing := slices.Contains([]string{"PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling"}, g.GroupState)
		groups[g.Group] = &Group{HasMembers: rebalancing || g.GroupState == "Stable", Rebalancing: rebalancing}
		switch {
		case !wanted(g.Group):
		case critical(g.Group):
			first = append(first, g.Group)
		case groups[g.Group].HasMembers:
			active = append(active, g.Group)
		default:
			idle = append(idle, g.Group)
		}
	}
	for names := slices.Concat(first, active, idle); len(names) > 0; {
		answered, err := n.fetchOffsets(ctx, names[:min(len(names), groupsPerRequest)], groups)
		if err != nil {
			return groups, err
		}
		if names = names[answered:]; answered == 1 {
			return groups, cmp.Or(n.fetchSingly(ctx, names, groups), codeErr(list.ErrorCode))
		}
	}
	return groups, codeErr(list.ErrorCode)
}

// fetchSingly sends one request for each group, and none after the first failure.
func (n *node) fetchSingly(ctx context.Context, names []string, into map[string]*Group) error {
	// Requests do not use this context, because a canceled one closes the connection of the polls.
	requests, failed := errgroup.WithContext(ctx)
	requests.SetLimit(pipelinedRequests)
	for _, name := range names {
		requests.Go(func() (err error) {
			defer panics.Contain(ctx)
			if err = failed.Err(); err == nil {
				_, err = n.fetchOffsets(ctx, []string{name}, map[string]*Group{name: into[name]})
			}
			return err
		})
	}
	return requests.Wait()
}

// fetchOffsets returns how many groups the broker has answered for, which is one before Kafka 3.0.
func (n *node) fetchOffsets(ctx context.Context, names []string, into map[string]*Group) (int, error) {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Group = names[0]
	for _, name := range names {
		req.Groups = append(req.Groups, kmsg.OffsetFetchRequestGroup{Group: name, MemberEpoch: -1})
	}
	resp, err := ask[*kmsg.OffsetFetchResponse](ctx, n, req)
	if err != nil {
		return 0, err
	}
	if resp.Version < 8 {
		names, resp.Groups = names[:1], []kmsg.OffsetFetchResponseGroup{asBatchEntry(req.Group, resp)}
	}
	for _, answer := range resp.Groups {
		g := into[answer.Group]
		if g == nil {
			continue
		}
		g.Read, g.Denied = answer.ErrorCode == 0, answer.ErrorCode == kerr.GroupAuthorizationFailed.Code
		for _, topic := range answer.Topics {
			id := uuidText(topic.TopicID)
			for _, p := range topic.Partitions {
				g.Offsets = append(g.Offsets, PartitionOffset{topic.Topic, id, p.Partition, p.Offset})
			}
		}
	}
	return len(names), nil
}

func asBatchEntry(name string, resp *kmsg.OffsetFetchResponse) kmsg.OffsetFetchResponseGroup {
	group := kmsg.OffsetFetchResponseGroup{Group: name, ErrorCode: resp.ErrorCode}
	for _, topic := range resp.Topics {
		entry := kmsg.OffsetFetchResponseGroupTopic{Topic: topic.Topic}
		for _, p := range topic.Partitions {
			entry.Partitions = append(entry.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{Partition: p.Partition, Offset: p.Offset})
		}
		group.Topics = append(group.Topics, entry)
	}
	return group
}
