package kafkaread

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"migrator/internal/kafka/facts"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// topicsPerQuestion keeps single answers small.
const topicsPerQuestion = 1000

// TopicMinISR is the effective min.insync.replicas of a topic.
type TopicMinISR struct {
	Replicas int
	// FromFile is set if no dynamic config overrides the broker's properties file.
	FromFile bool
}

// MinISR gives the effective min.insync.replicas of each topic, defaults of
// the answering broker included. A topic that is gone by then is left out.
func (b *Brokers) MinISR(ctx context.Context, topics []string) (map[string]TopicMinISR, error) {
	out := make(map[string]TopicMinISR, len(topics))
	for part := range slices.Chunk(topics, topicsPerQuestion) {
		found, err := first(ctx, b, func(ctx context.Context, n *node) (map[string]TopicMinISR, error) {
			return n.minISR(ctx, part)
		})
		if err != nil {
			return nil, err
		}
		maps.Copy(out, found)
	}
	return out, nil
}

func (n *node) minISR(ctx context.Context, topics []string) (map[string]TopicMinISR, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, topic := range topics {
		resource := kmsg.NewDescribeConfigsRequestResource()
		resource.ResourceType, resource.ResourceName = kmsg.ConfigResourceTypeTopic, topic
		resource.ConfigNames = []string{"min.insync.replicas"}
		req.Resources = append(req.Resources, resource)
	}
	resp, err := ask[*kmsg.DescribeConfigsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	out := make(map[string]TopicMinISR, len(resp.Resources))
	for _, resource := range resp.Resources {
		value, err := minISROf(resource)
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("DescribeConfigs at %s: topic %s: %w", n.addr, resource.ResourceName, err)
		}
		out[resource.ResourceName] = value
	}
	return out, nil
}

func minISROf(resource kmsg.DescribeConfigsResponseResource) (TopicMinISR, error) {
	if err := codeErr(resource.ErrorCode); err != nil {
		return TopicMinISR{}, err
	}
	for _, config := range resource.Configs {
		if config.Name != "min.insync.replicas" || config.Value == nil {
			continue
		}
		value, err := strconv.Atoi(*config.Value)
		if err != nil {
			return TopicMinISR{}, fmt.Errorf("min.insync.replicas: %w", err)
		}
		return TopicMinISR{value, config.Source == kmsg.ConfigSourceStaticBrokerConfig || config.Source == kmsg.ConfigSourceDefaultConfig}, nil
	}
	return TopicMinISR{}, errors.New("the response has no min.insync.replicas")
}

// Reassignments lists the moves that run. Only a controller knows: in ZooKeeper
// mode the other brokers refuse and name it, later any broker forwards the question.
func (b *Brokers) Reassignments(ctx context.Context) ([]facts.Reassignment, error) {
	return first(ctx, b, func(ctx context.Context, n *node) ([]facts.Reassignment, error) {
		moves, err := n.reassignments(ctx)
		if !errors.Is(err, kerr.NotController) {
			return moves, err
		}
		controller, findErr := b.controllerOf(ctx, n)
		if findErr != nil {
			return nil, errors.Join(err, findErr)
		}
		return controller.reassignments(ctx)
	})
}

func (n *node) reassignments(ctx context.Context) ([]facts.Reassignment, error) {
	req := kmsg.NewPtrListPartitionReassignmentsRequest()
	req.TimeoutMillis = 5000
	req.Topics = nil // all of them
	resp, err := ask[*kmsg.ListPartitionReassignmentsResponse](ctx, n, req)
	if err != nil {
		return nil, err
	}
	if err := codeErr(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("ListPartitionReassignments at %s: %w", n.addr, err)
	}
	return reassignmentsOf(resp), nil
}

func reassignmentsOf(resp *kmsg.ListPartitionReassignmentsResponse) []facts.Reassignment {
	out := []facts.Reassignment{}
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			out = append(out, facts.Reassignment{Topic: topic.Topic, Partition: p.Partition, Adding: p.AddingReplicas, Removing: p.RemovingReplicas})
		}
	}
	return out
}
