package canary

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestStart_WaitsForABrokerThatHasNotHeardOfTheTopic(t *testing.T) {
	cluster := fakeCluster(t)
	at := Cluster{Bootstrap: cluster.ListenAddrs()}
	if err := CreateTopic(t.Context(), at, topic, 3, 3, 2); err != nil {
		t.Fatal(err)
	}
	cluster.ControlKey(kmsg.DescribeConfigs.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		resp.Resources = []kmsg.DescribeConfigsResponseResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ErrorCode: kerr.UnknownTopicOrPartition.Code}}
		return resp, nil, true
	})
	c, err := Start(t.Context(), Options{Cluster: at, Topic: topic})
	if err != nil {
		t.Fatal(err)
	}
	stop(t, c)
}
