package simwire

import (
	"encoding/base64"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/rehearse/simcluster"
)

// brokers answer for all brokers of a cluster.
type brokers struct {
	c  *simcluster.Cluster
	at func(id int32) (host string, port int)

	mu   sync.Mutex
	told brokerView
	logs logs
}

// brokerView is the answer about all topics, which is large and asked for in each
// round; it holds until a topic or a broker changes.
type brokerView struct {
	version int16
	changes int
	live    string
	answer  body
}

func (b *brokers) answer(id int32, req kmsg.Request) body {
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		api, _ := b.c.API(id).Get()
		return versionsOf(req, api, brokerServes(api.DescribeQuorum))
	case *kmsg.MetadataRequest:
		return b.metadata(req)
	case *kmsg.DescribeConfigsRequest:
		return b.configs(req)
	case *kmsg.ListPartitionReassignmentsRequest:
		return b.reassignments(id, req)
	case *kmsg.DescribeLogDirsRequest:
		return b.folders(id, req)
	}
	if answer := b.change(req); answer != nil {
		return answer
	}
	return b.records(id, req)
}

func (b *brokers) metadata(req *kmsg.MetadataRequest) body {
	if req.Topics != nil {
		return encoded(b.describe(req, b.c.Serving()))
	}
	live := b.c.Serving()
	now := brokerView{version: req.Version, changes: b.c.Topics().Changes, live: names(live)}
	b.mu.Lock()
	defer b.mu.Unlock()
	if old := b.told; old.version != now.version || old.changes != now.changes || old.live != now.live {
		now.answer = encoded(b.describe(req, live))
		b.told = now
	}
	return b.told.answer
}

func (b *brokers) describe(req *kmsg.MetadataRequest, live []int32) *kmsg.MetadataResponse {
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	tree := b.c.Tree()
	resp.ClusterID, resp.ControllerID = &tree.ClusterID, -1
	for _, id := range live {
		broker := kmsg.NewMetadataResponseBroker()
		host, port := b.at(id)
		broker.NodeID, broker.Host, broker.Port = id, host, int32(port)
		resp.Brokers = append(resp.Brokers, broker)
	}
	if len(live) > 0 { // under a quorum it is any of them
		resp.ControllerID = live[rand.IntN(len(live))]
	}
	if id := b.c.Controller(); id != 0 {
		resp.ControllerID = id
	}
	switch topics := b.c.Topics(); {
	case req.Topics == nil:
		resp.Topics = allTopics(topics)
	default:
		for _, asked := range req.Topics {
			resp.Topics = append(resp.Topics, oneTopic(topics, asked))
		}
	}
	return resp
}

func allTopics(known simcluster.Topics) []kmsg.MetadataResponseTopic {
	var out []kmsg.MetadataResponseTopic
	for i, p := range known.Partitions { // in order of topic
		if i == 0 || known.Partitions[i-1].Topic != p.Topic {
			topic := kmsg.NewMetadataResponseTopic()
			topic.Topic, topic.TopicID = &known.Partitions[i].Topic, idOf(known.Topics[p.Topic].ID)
			out = append(out, topic)
		}
		topic := &out[len(out)-1]
		topic.Partitions = append(topic.Partitions, partition(p.Partition, p.HasLeader, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR))
	}
	return out
}

func oneTopic(known simcluster.Topics, asked kmsg.MetadataRequestTopic) kmsg.MetadataResponseTopic {
	topic := kmsg.NewMetadataResponseTopic()
	topic.Topic, topic.TopicID = asked.Topic, asked.TopicID
	if asked.Topic == nil {
		if name, ok := nameOf(known, asked.TopicID); ok {
			topic.Topic = &name
		}
	}
	var name string
	if topic.Topic != nil {
		name = *topic.Topic
	}
	t, ok := known.Topics[name]
	if !ok {
		topic.ErrorCode = kerr.UnknownTopicOrPartition.Code
		return topic
	}
	topic.TopicID = idOf(t.ID)
	for i := range int32(len(t.Partitions)) {
		p := t.Partitions[i]
		topic.Partitions = append(topic.Partitions, partition(i, p.HasLeader, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR))
	}
	return topic
}

func partition(number int32, led bool, leader, epoch int32, replicas, isr []int32) kmsg.MetadataResponseTopicPartition {
	p := kmsg.NewMetadataResponseTopicPartition()
	p.Partition, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR = number, leader, epoch, replicas, isr
	if !led {
		p.Leader, p.ErrorCode = -1, kerr.LeaderNotAvailable.Code
	}
	return p
}

func nameOf(known simcluster.Topics, id [16]byte) (string, bool) {
	for name, t := range known.Topics {
		if idOf(t.ID) == id {
			return name, true
		}
	}
	return "", false
}

// idOf reads an id as Kafka writes it.
func idOf(text string) (id [16]byte) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		copy(id[:], raw)
	}
	return id
}

func names(ids []int32) string {
	var out strings.Builder
	for _, id := range ids {
		out.WriteString(strconv.Itoa(int(id)) + ",")
	}
	return out.String()
}

// reassignments: none ever runs. In ZooKeeper mode only the controller says so.
func (b *brokers) reassignments(id int32, req *kmsg.ListPartitionReassignmentsRequest) body {
	resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	if ruler := b.c.Controller(); ruler != 0 && ruler != id {
		resp.ErrorCode = kerr.NotController.Code
	}
	return encoded(resp)
}
