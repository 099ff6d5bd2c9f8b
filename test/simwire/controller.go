package simwire

import (
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
	"migrator/internal/rehearse/simcluster"
)

// controllers handles the requests to all controllers of a cluster.
type controllers struct {
	c       *simcluster.Cluster
	brokers *brokers
	log     metadataLog
}

func (k *controllers) handle(id int32, req kmsg.Request) body {
	switch req := req.(type) {
	case *kmsg.ApiVersionsRequest:
		api, _ := k.c.API(id).Get()
		return apiVersionsResponse(req, api, controllerAPIs())
	case *kmsg.DescribeQuorumRequest:
		return k.describeQuorum(id, req)
	case *kmsg.DescribeConfigsRequest:
		return k.brokers.describeConfigs(req)
	case *kmsg.FetchRequest:
		return k.fetch(id, req)
	case *kmsg.IncrementalAlterConfigsRequest:
		return k.alterBrokers(req)
	}
	return nil
}

func (k *controllers) alterBrokers(req *kmsg.IncrementalAlterConfigsRequest) body {
	resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	for _, wanted := range req.Resources {
		r := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: wanted.ResourceType, ResourceName: wanted.ResourceName}
		change := map[string]*string{}
		for _, c := range wanted.Configs {
			change[c.Name] = c.Value
		}
		if id, err := strconv.ParseInt(wanted.ResourceName, 10, 32); err != nil || wanted.ResourceType != kmsg.ConfigResourceTypeBroker {
			r.ErrorCode = kerr.InvalidRequest.Code
		} else if !req.ValidateOnly {
			k.c.AlterBroker(int32(id), change)
		}
		resp.Resources = append(resp.Resources, r)
	}
	return encodeResponse(resp)
}

func (k *controllers) describeQuorum(id int32, req *kmsg.DescribeQuorumRequest) body {
	resp := req.ResponseKind().(*kmsg.DescribeQuorumResponse)
	topic, p := kmsg.NewDescribeQuorumResponseTopic(), kmsg.NewDescribeQuorumResponseTopicPartition()
	q, ok := k.c.Quorum().Quorum[id].Get()
	if ok && q.IsLeader {
		p.LeaderID, p.LeaderEpoch, p.HighWatermark = id, q.Epoch, q.HighWatermark
		p.CurrentVoters, p.Observers = replicas(q.Voters), replicas(q.Observers)
	} else {
		p.ErrorCode = kerr.NotLeaderForPartition.Code
	}
	topic.Topic, topic.Partitions = req.Topics[0].Topic, append(topic.Partitions, p)
	resp.Topics = append(resp.Topics, topic)
	return encodeResponse(resp)
}

func replicas(list []facts.Replica) []kmsg.DescribeQuorumResponseTopicPartitionReplicaState {
	var out []kmsg.DescribeQuorumResponseTopicPartitionReplicaState
	for _, r := range list {
		s := kmsg.NewDescribeQuorumResponseTopicPartitionReplicaState()
		s.ReplicaID, s.LogEndOffset = r.ID, r.LogEndOffset
		s.LastFetchTimestamp, s.LastCaughtUpTimestamp = millis(r.LastFetch), millis(r.LastCaughtUp)
		out = append(out, s)
	}
	return out
}

func millis(t time.Time) int64 {
	if t.IsZero() {
		return -1
	}
	return t.UnixMilli()
}

// fetch serves the metadata log to a client that is not a replica.
func (k *controllers) fetch(id int32, req *kmsg.FetchRequest) body {
	if len(req.Topics) != 1 || len(req.Topics[0].Partitions) != 1 {
		return nil
	}
	resp := req.ResponseKind().(*kmsg.FetchResponse)
	topic, p := kmsg.NewFetchResponseTopic(), kmsg.NewFetchResponseTopicPartition()
	requested := req.Topics[0].Partitions[0]
	q, _ := k.c.Quorum().Quorum[id].Get()
	p.CurrentLeader.LeaderID, p.CurrentLeader.LeaderEpoch = -1, q.Epoch
	if q.HasLeader {
		p.CurrentLeader.LeaderID = q.Leader
	}
	switch {
	case !q.IsLeader:
		p.ErrorCode = kerr.NotLeaderForPartition.Code
	case requested.CurrentLeaderEpoch < q.Epoch:
		p.ErrorCode = kerr.FencedLeaderEpoch.Code
	default:
		p.RecordBatches, p.HighWatermark = k.log.read(k.c, requested.FetchOffset, int(requested.PartitionMaxBytes))
		p.LastStableOffset, p.LogStartOffset = p.HighWatermark, 0
	}
	topic.Topic, topic.TopicID, topic.Partitions = req.Topics[0].Topic, req.Topics[0].TopicID, append(topic.Partitions, p)
	resp.Topics = append(resp.Topics, topic)
	return encodeResponse(resp)
}
