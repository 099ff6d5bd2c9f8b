package observe

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
)

// newHighLatencyCluster starts healthy brokers that delay each response by 60 ms.
func newHighLatencyCluster(t *testing.T, memory *kfake.VirtualNetwork, brokers int) *kfake.Cluster {
	t.Helper()
	ports := make([]int, brokers)
	for i := range ports {
		ports[i] = 9000 + i
	}
	c, err := kfake.NewCluster(kfake.Ports(ports...), kfake.ClusterID("abc"), kfake.SeedTopics(3, "orders"),
		kfake.ListenFn(func(network, address string) (net.Listener, error) {
			l, err := memory.Listen(network, address)
			return delayedListener{l}, err
		}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

type delayedListener struct{ net.Listener }

func (l delayedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return delayedConn{c}, err
}

type delayedConn struct{ net.Conn }

func (c delayedConn) Write(response []byte) (int, error) {
	time.Sleep(60 * time.Millisecond)
	return c.Conn.Write(response)
}

// The request timeout must not be divided among all known brokers. With 60 brokers, every request
// would time out from the second poll on.
func TestPoll_ReachesAllBrokersOfLargeHighLatencyCluster(t *testing.T) {
	for _, brokers := range []int{60, 300} {
		synctest.Test(t, func(t *testing.T) {
			var memory kfake.VirtualNetwork
			c := newHighLatencyCluster(t, &memory, brokers)
			reader, err := kafkaread.OpenBrokers(c.ListenAddrs()[:3], kafkaread.WithLogin(kgo.Dialer(memory.DialContext)))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(reader.Close)
			m := config.Migration{Name: "wide", Kafka: config.Kafka{Bootstrap: c.ListenAddrs()[:3]}, Canary: config.Canary{Topic: "orders"}}
			for id := range int32(brokers) {
				m.Nodes = append(m.Nodes, node(id, cluster.Broker))
			}
			s := healthy()
			s.brokers, s.zk.names, s.zk.registered = openBrokers(reader), says([]string{"orders"}), says([]facts.Registration(nil))
			o := newObserver(m, Deps{}, s)
			for round := range 3 {
				snapshot := o.Round(context.WithoutCancel(t.Context()), Want{MinISR: true, Named: true})
				for _, f := range []interface {
					Known() bool
					Cause() string
					Source() string
				}{snapshot.Metadata, snapshot.Reassigning, snapshot.MinISR} {
					if !f.Known() {
						t.Errorf("poll %d: %s: %s", round, f.Source(), f.Cause())
					}
				}
				for _, n := range m.Nodes {
					if api, named := snapshot.API[n.ID], snapshot.Named[n.ID]; !api.Known() || !named.Known() {
						t.Errorf("poll %d, broker %d: %s; %s", round, n.ID, api.Cause(), named.Cause())
					}
				}
			}
			closed(t, o)
		})
	}
}

// A Metadata response for all topics is most of the load on a large cluster.
func TestPoll_RequestsAllTopicsOnce(t *testing.T) {
	c, err := kfake.NewCluster(kfake.ClusterID("abc"), kfake.SeedTopics(3, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	var requests atomic.Int32
	c.ControlKey(kmsg.Metadata.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		if topics := req.(*kmsg.MetadataRequest).Topics; topics == nil || len(topics) > 0 {
			requests.Add(1)
		}
		return nil, nil, false
	})
	reader, err := kafkaread.OpenBrokers(c.ListenAddrs())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(reader.Close)
	s := healthy()
	s.brokers, s.zk.names, s.zk.registered = openBrokers(reader), says([]string{"orders"}), says([]facts.Registration(nil))
	o := newObserver(config.Migration{Nodes: []config.Node{node(1, cluster.Broker)}}, Deps{}, s)
	const polls = 5
	for range polls {
		if md := o.Round(t.Context(), Want{MinISR: true, Named: true, CatchUp: true, Offsets: true, Settings: []int32{1}}).Metadata; !md.Known() {
			t.Fatal(md.Cause())
		}
	}
	<-o.offsets.first
	if closed(t, o); requests.Load() != polls {
		t.Errorf("%d Metadata requests with topics in %d polls", requests.Load(), polls)
	}
}
