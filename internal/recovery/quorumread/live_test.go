package quorumread

import (
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/config"
	"migrator/internal/quorum"
)

// startAdvancingBroker starts a fake KRaft broker whose applied offset advances by records with
// each ApiVersions request.
func startAdvancingBroker(t *testing.T, records int64) config.Kafka {
	c, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	var applied atomic.Int64
	c.ControlKey(kmsg.ApiVersions.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		resp := req.ResponseKind().(*kmsg.ApiVersionsResponse)
		for key, newest := range map[kmsg.Key]int16{kmsg.Produce: 9, kmsg.Metadata: 12, kmsg.ApiVersions: 4, kmsg.DescribeQuorum: 2} {
			resp.ApiKeys = append(resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: newest})
		}
		resp.FinalizedFeaturesEpoch = applied.Add(records)
		return resp, nil, true
	})
	return config.Kafka{Bootstrap: c.ListenAddrs()}
}

func TestObserve_QueriesBrokersAfterFirstRoundTimesOut(t *testing.T) {
	for name, records := range map[string]int64{"quorum is unreachable but working": 1, "quorum is stalled": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			hung, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer hung.Close()
			r, err := ByAddress(config.Migration{Kafka: startAdvancingBroker(t, records)}, []string{hung.Addr().String()})
			if err != nil {
				t.Fatal(err)
			}
			o, err := r.Observe(t.Context(), requestTimeout)
			if err != nil || int64(len(o.Witnesses)) != records || o.Stalled != (records == 0) {
				t.Errorf("witnesses %v, stalled %t, %v", o.Witnesses, o.Stalled, err)
			}
		})
	}
}

func TestSample_RejectsABrokersListener(t *testing.T) {
	r, err := ByAddress(config.Migration{}, startAdvancingBroker(t, 0).Bootstrap)
	if err != nil {
		t.Fatal(err)
	}
	if c := r.sample(t.Context()).Controllers[0]; c.Reach != quorum.Denied || !strings.Contains(c.Evidence, "a broker's listener") {
		t.Errorf("%s: %s", c.Reach, c.Evidence)
	}
}
