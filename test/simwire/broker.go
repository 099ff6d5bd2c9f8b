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

// brokers handles the requests to all brokers of a cluster.
type brokers struct {
	c       *simcluster.Cluster
	address func(id int32) (host string, port int)

	mu    sync.Mutex
	cache metadataCache
	logs  logs
}

// metadataCache caches the Metadata response for all topics, which is large and requested in every
// poll. It is valid until a topic or a broker changes.
type metadataCache struct {
	version  int16
	changes  int
	live     string
	response body
}

func (b *brokers) handle(id int32, req kmsg.Request) body {
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		api, _ := b.c.API(id).Get()
		return apiVersionsResponse(req, api, brokerAPIs(api.DescribeQuorum))
	case *kmsg.MetadataRequest:
		return b.metadata(req)
	case *kmsg.DescribeConfigsRequest:
		return b.describeConfigs(req)
	case *kmsg.ListPartitionReassignmentsRequest:
		return b.listReassignments(id, req)
	case *kmsg.DescribeLogDirsRequest:
		return b.describeLogDirs(id, req)
	}
	if handle := b.handleAdmin(req); handle != nil {
		return handle
	}
	return b.handleRecords(id, req)
}

func (b *brokers) metadata(req *kmsg.MetadataRequest) body {
	if req.Topics != nil {
		return encodeResponse(b.describe(req, b.c.Serving()))
	}
	live := b.c.Serving()
	now := metadataCache{version: req.Version, changes: b.c.Topics().Changes, live: joinIDs(live)}
	b.mu.Lock()
	defer b.mu.Unlock()
	if old := b.cache; old.version != now.version || old.changes != now.changes || old.live != now.live {
		now.response = encodeResponse(b.describe(req, live))
		b.cache = now
	}
	return b.cache.response
}

func (b *brokers) describe(req *kmsg.MetadataRequest, live []int32) *kmsg.MetadataResponse {
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	tree := b.c.Tree()
	resp.ClusterID, resp.ControllerID = &tree.ClusterID, -1
	for _, id := range live {
		broker := kmsg.NewMetadataResponseBroker()
		host, port := b.address(id)
		broker.NodeID, broker.Host, broker.Port = id, host, int32(port)
		resp.Brokers = append(resp.Brokers, broker)
	}
	if len(live) > 0 { // with a KRaft controller, Kafka reports a random broker
		resp.ControllerID = live[rand.IntN(len(live))]
	}
	if id := b.c.Controller(); id != 0 {
		resp.ControllerID = id
	}
	switch topics := b.c.Topics(); {
	case req.Topics == nil:
		resp.Topics = allTopics(topics)
	default:
		for _, requested := range req.Topics {
			resp.Topics = append(resp.Topics, oneTopic(topics, requested))
		}
	}
	return resp
}

func allTopics(known simcluster.Topics) []kmsg.MetadataResponseTopic {
	var out []kmsg.MetadataResponseTopic
	for i, p := range known.Partitions { // sorted by topic
		if i == 0 || known.Partitions[i-1].Topic != p.Topic {
			topic := kmsg.NewMetadataResponseTopic()
			topic.Topic, topic.TopicID = &known.Partitions[i].Topic, parseUUID(known.Topics[p.Topic].ID)
			out = append(out, topic)
		}
		topic := &out[len(out)-1]
		topic.Partitions = append(topic.Partitions, partition(p.Partition, p.HasLeader, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR))
	}
	return out
}

func oneTopic(known simcluster.Topics, requested kmsg.MetadataRequestTopic) kmsg.MetadataResponseTopic {
	topic := kmsg.NewMetadataResponseTopic()
	topic.Topic, topic.TopicID = requested.Topic, requested.TopicID
	if requested.Topic == nil {
		if name, ok := findTopicName(known, requested.TopicID); ok {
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
	topic.TopicID = parseUUID(t.ID)
	for i := range int32(len(t.Partitions)) {
		p := t.Partitions[i]
		topic.Partitions = append(topic.Partitions, partition(i, p.HasLeader, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR))
	}
	return topic
}

func partition(number int32, hasLeader bool, leader, epoch int32, replicas, isr []int32) kmsg.MetadataResponseTopicPartition {
	p := kmsg.NewMetadataResponseTopicPartition()
	p.Partition, p.Leader, p.LeaderEpoch, p.Replicas, p.ISR = number, leader, epoch, replicas, isr
	if !hasLeader {
		p.Leader, p.ErrorCode = -1, kerr.LeaderNotAvailable.Code
	}
	return p
}

func findTopicName(known simcluster.Topics, id [16]byte) (string, bool) {
	for name, t := range known.Topics {
		if parseUUID(t.ID) == id {
			return name, true
		}
	}
	return "", false
}

// parseUUID decodes a UUID in Kafka's base64 format.
func parseUUID(text string) (id [16]byte) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		copy(id[:], raw)
	}
	return id
}

func joinIDs(ids []int32) string {
	var out strings.Builder
	for _, id := range ids {
		out.WriteString(strconv.Itoa(int(id)) + ",")
	}
	return out.String()
}

// listReassignments always reports none. In ZooKeeper mode, only the controller serves this
// request.
func (b *brokers) listReassignments(id int32, req *kmsg.ListPartitionReassignmentsRequest) body {
	resp := req.ResponseKind().(*kmsg.ListPartitionReassignmentsResponse)
	if controller := b.c.Controller(); controller != 0 && controller != id {
		resp.ErrorCode = kerr.NotController.Code
	}
	return encodeResponse(resp)
}
