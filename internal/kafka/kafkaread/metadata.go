package kafkaread

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// Metadata asks for all topics, of the first broker that answers. A broker
// leaves out, without a word, every topic that we may not describe (KafkaApis of
// 3.9): what is left looks like a cluster in good health. Hidden tells.
func (b *Brokers) Metadata(ctx context.Context) (facts.Metadata, error) {
	md, err := first(ctx, b, func(ctx context.Context, n *node) (facts.Metadata, error) {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = nil // all of them
		resp, err := ask[*kmsg.MetadataResponse](ctx, n, req)
		if err != nil {
			return facts.Metadata{}, err
		}
		md, err := metadataOf(resp)
		if err != nil {
			return facts.Metadata{}, fmt.Errorf("Metadata at %s: %w", n.addr, err)
		}
		md.From, md.Controller = n.addr, resp.ControllerID
		return md, nil
	})
	if err != nil {
		return facts.Metadata{}, err
	}
	addrs := make([]string, 0, len(md.Brokers))
	for _, broker := range md.Brokers {
		addrs = append(addrs, net.JoinHostPort(broker.Host, strconv.Itoa(broker.Port)))
	}
	b.learn(addrs)
	b.spareController(md, addrs)
	return md, nil
}

// Hidden asks about topics by name, which a broker answers one by one: hidden
// are those that we may not describe, absent those that it does not know.
func (b *Brokers) Hidden(ctx context.Context, topics []string) (hidden, absent []string, err error) {
	resp, err := first(ctx, b, func(ctx context.Context, n *node) (*kmsg.MetadataResponse, error) {
		return ask[*kmsg.MetadataResponse](ctx, n, metadataByName(topics))
	})
	if err != nil {
		return nil, nil, err
	}
	hidden, absent = rejectedTopics(resp)
	return hidden, absent, nil
}

// AbsentAt returns those of the topics that one broker does not know.
func (b *Brokers) AbsentAt(ctx context.Context, host string, port int, topics []string) ([]string, error) {
	n := b.nodeAt(host, port)
	resp, err := ask[*kmsg.MetadataResponse](ctx, n, metadataByName(topics))
	if err != nil || len(resp.Brokers) == 0 { // a broker that has just started knows no topic
		return nil, err
	}
	_, absent := rejectedTopics(resp)
	return absent, nil
}

func metadataByName(topics []string) *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.AllowAutoTopicCreation, req.Topics = false, []kmsg.MetadataRequestTopic{} // nil would mean all topics
	for _, name := range topics {
		topic := kmsg.NewMetadataRequestTopic()
		topic.Topic = kmsg.StringPtr(name)
		req.Topics = append(req.Topics, topic)
	}
	return req
}

func rejectedTopics(resp *kmsg.MetadataResponse) (hidden, absent []string) {
	for _, t := range resp.Topics {
		if t.Topic == nil {
			continue
		}
		switch err := codeErr(t.ErrorCode); {
		case errors.Is(err, ErrNotAuthorized):
			hidden = append(hidden, *t.Topic)
		case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.InvalidTopicException):
			absent = append(absent, *t.Topic)
		}
	}
	return hidden, absent
}

func metadataOf(resp *kmsg.MetadataResponse) (facts.Metadata, error) {
	if err := codeErr(resp.ErrorCode); err != nil {
		return facts.Metadata{}, err
	}
	if resp.ClusterID == nil {
		return facts.Metadata{}, errors.New("no cluster ID")
	}
	md := facts.Metadata{ClusterID: *resp.ClusterID}
	for _, broker := range resp.Brokers {
		md.Brokers = append(md.Brokers, facts.MetadataBroker{ID: broker.NodeID, Host: broker.Host, Port: int(broker.Port), Rack: optional(broker.Rack)})
	}
	partitions := 0
	for _, topic := range resp.Topics {
		partitions += len(topic.Partitions)
	}
	md.Partitions = make([]facts.Partition, 0, partitions) // hundreds of thousands, in every round
	for i, topic := range resp.Topics {
		resp.Topics[i].Partitions = nil // they are twice the size of the facts, and can be collected meanwhile
		if topic.Topic == nil {
			return facts.Metadata{}, errors.New("a topic without a name")
		}
		if err := codeErr(topic.ErrorCode); err != nil {
			return facts.Metadata{}, fmt.Errorf("topic %s: %w", *topic.Topic, err)
		}
		id := uuidText(topic.TopicID)
		for _, p := range topic.Partitions {
			partition, err := partitionOf(*topic.Topic, id, p)
			if err != nil {
				return facts.Metadata{}, err
			}
			md.Partitions = append(md.Partitions, partition)
		}
	}
	return md, nil
}

func partitionOf(topic, id string, p kmsg.MetadataResponseTopicPartition) (facts.Partition, error) {
	out := facts.Partition{
		Topic: topic, TopicID: id, Partition: p.Partition,
		Leader: p.Leader, HasLeader: p.Leader >= 0, LeaderEpoch: p.LeaderEpoch,
		Replicas: p.Replicas, ISR: p.ISR,
	}
	if slices.Equal(p.Replicas, p.ISR) {
		out.ISR = p.Replicas // one list less to keep, for almost every partition
	}
	switch err := codeErr(p.ErrorCode); {
	case err == nil, errors.Is(err, kerr.ReplicaNotAvailable):
	case errors.Is(err, kerr.LeaderNotAvailable), errors.Is(err, kerr.ListenerNotFound):
		out.HasLeader = false // the rest of the answer stands
	default:
		return facts.Partition{}, fmt.Errorf("partition %s-%d: %w", topic, p.Partition, err)
	}
	if !out.HasLeader {
		out.Leader = 0
	}
	return out, nil
}

// uuidText writes an id the way Kafka's tools do.
func uuidText(id [16]byte) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func optional(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}
