package kafkaadmin

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestElection_ThatTimesOutIsJudgedByItsResult(t *testing.T) {
	for leader, want := range map[int32]error{0: nil, 1: errNotElected} {
		c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(c.Close)
		asked := false // control functions run one at a time
		c.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			switch resp := req.ResponseKind().(type) {
			case *kmsg.ElectLeadersResponse:
				asked, resp.ErrorCode = true, kerr.RequestTimedOut.Code
				return resp, nil, true
			case *kmsg.MetadataResponse:
				both := []int32{0, 1}
				resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: leader, Replicas: both, ISR: both}}}}
				return resp, nil, asked
			}
			return nil, nil, false
		})
		if _, err := ElectPreferred(t.Context(), Cluster{Bootstrap: c.ListenAddrs()}, nil); !errors.Is(err, want) {
			t.Errorf("with leader %d: %v, want %v", leader, err, want)
		}
	}
}
