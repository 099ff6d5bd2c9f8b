package kafkaadmin

import (
	"errors"
	"net"
	"slices"
	"strconv"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A controller rejects a request that moves more than 10,000 leaders, without any per-partition
// error. Such a response must not count as success.
func TestElectPreferred_SplitsRequestsAndReportsRejections(t *testing.T) {
	const maxLeaders = 10_000
	for _, tt := range []struct {
		name       string
		partitions int32
		code       int16 // error code of every response
		want       error
	}{
		{"more leaders than one request may move", 12_000, 0, nil},
		{"policy violation", 3, kerr.PolicyViolation.Code, kerr.PolicyViolation},
		{"controller error", 3, kerr.UnknownServerError.Code, kerr.UnknownServerError},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, err := kfake.NewCluster(kfake.NumBrokers(3))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(c.Close)
			if err := c.CreateTopic("orders", tt.partitions, nil); err != nil {
				t.Fatal(err)
			}
			c.ControlKey(int16(kmsg.ElectLeaders), func(req kmsg.Request) (kmsg.Response, error, bool) {
				c.KeepControl()
				resp := req.ResponseKind().(*kmsg.ElectLeadersResponse)
				if resp.ErrorCode = tt.code; tt.code != 0 {
					return resp, nil, true
				}
				requested := req.(*kmsg.ElectLeadersRequest).Topics
				topic := kmsg.NewElectLeadersResponseTopic()
				for _, p := range requested[0].Partitions {
					result := kmsg.NewElectLeadersResponseTopicPartition()
					result.Partition = p
					topic.Topic, topic.Partitions = requested[0].Topic, append(topic.Partitions, result)
				}
				if resp.Topics = append(resp.Topics, topic); len(topic.Partitions) > maxLeaders {
					resp.Topics, resp.ErrorCode = nil, kerr.PolicyViolation.Code
				}
				return resp, nil, true
			})
			e, err := ElectPreferred(t.Context(), Cluster{Bootstrap: c.ListenAddrs()}, nil)
			if !errors.Is(err, tt.want) || err == nil && e.Elected != int(tt.partitions) {
				t.Errorf("%d elected, %v; want %v", e.Elected, err, tt.want)
			}
		})
	}
}

func TestReturnLeaders_RequestsOnlyElectionsThatCanSucceed(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	host, portText, _ := net.SplitHostPort(c.ListenAddrs()[0])
	port, _ := strconv.ParseInt(portText, 10, 32)
	replicas := []int32{1, 0}
	c.ControlKey(int16(kmsg.Metadata), func(req kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		resp := req.ResponseKind().(*kmsg.MetadataResponse)
		resp.ControllerID, resp.Brokers = 0, []kmsg.MetadataResponseBroker{{Host: host, Port: int32(port)}}
		resp.Topics = []kmsg.MetadataResponseTopic{{Topic: kmsg.StringPtr("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{
			{Partition: 0, Leader: 1, Replicas: replicas, ISR: replicas},
			{Partition: 1, Leader: 0, Replicas: replicas, ISR: []int32{0}},
			{Partition: 2, Leader: 0, Replicas: replicas, ISR: replicas},
			{Partition: 3, Leader: 0, Replicas: replicas, ISR: replicas},
		}}}
		return resp, nil, true
	})
	requested := make(chan []int32, 1)
	c.ControlKey(int16(kmsg.ElectLeaders), func(req kmsg.Request) (kmsg.Response, error, bool) {
		requested <- req.(*kmsg.ElectLeadersRequest).Topics[0].Partitions
		return req.ResponseKind(), nil, true
	})
	if _, err := ReturnLeaders(t.Context(), Cluster{Bootstrap: c.ListenAddrs()}, []string{"orders-3"}); err != nil {
		t.Fatal(err)
	}
	close(requested)
	if got := <-requested; !slices.Equal(got, []int32{2}) {
		t.Errorf("requested elections for partitions %v, want only 2", got)
	}
}
