package steps

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/config"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
)

// withLastReplica is a healthy quorum whose broker 9 is the last in-sync replica of orders-0.
func withLastReplica(t *testing.T, steps ...recovery.Step) *Runner {
	t.Helper()
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	address := netip.MustParseAddrPort(c.ListenAddrs()[0])
	c.ControlKey(kmsg.Metadata.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		resp := req.ResponseKind().(*kmsg.MetadataResponse)
		resp.ClusterID = new("ours")
		resp.Brokers = []kmsg.MetadataResponseBroker{{Host: address.Addr().String(), Port: int32(address.Port())}}
		resp.Topics = []kmsg.MetadataResponseTopic{{Topic: new("orders"),
			Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: 9, Replicas: []int32{9, 0}, ISR: []int32{9}}}}}
		return resp, nil, true
	})
	q := runningCluster(t, quorumOf(3, 1, 1, 2, 3), recovery.Plan{Verb: recovery.VerbReturn, Steps: steps})
	q.Cluster.Kafka.Bootstrap, q.Cluster.Gates.StepTimeout = c.ListenAddrs(), time.Minute
	return q
}

const tooFewReplicas = "orders-0 has 0 in-sync replicas"

func TestQuorumBroker_LastInSyncReplicaIsNotStopped(t *testing.T) {
	for _, kind := range []recovery.Kind{recovery.Restart, recovery.RestartFork, recovery.SetForkAside} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			step := recovery.Step{Kind: kind, Node: 9, Before: remote.Sum([]byte("old")), After: remote.Sum([]byte("new"))}
			q := withLastReplica(t, step)
			q.Cluster.Nodes[5].Commands.Stop = []string{"false"} // a stop ends the step with another error
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var polls atomic.Int32
			q.observer = func(config.Migration) quorum.Observation {
				if polls.Add(1) > 4 { // the checks have begun to repeat
					cancel()
				}
				return quorumOf(3, 1, 1, 2, 3)
			}
			if _, err := q.Do(ctx, step); !strings.Contains(fmt.Sprint(err), tooFewReplicas) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestQuorumBroker_ASecondCommandChecksTheISRAgain(t *testing.T) {
	t.Parallel()
	q := withLastReplica(t)
	m, err := q.member(9)
	if err != nil {
		t.Fatal(err)
	}
	brokers, err := connect.Brokers(q.Cluster.Kafka)
	if err != nil {
		t.Fatal(err)
	}
	defer brokers.Close()
	if _, err := q.grant(t.Context(), q.restartChecks(brokers, m)(true)); !strings.Contains(fmt.Sprint(err), tooFewReplicas) {
		t.Errorf("got %v", err)
	}
}
