package kafkaread

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

// Each response lists every broker. Ten requests to each of a thousand brokers would return ten
// million entries per poll, just after the cluster has regained a controller.
func TestNamed_SendsFewerRequestsOnLargeClusters(t *testing.T) {
	for brokers, want := range map[int]int{1: 10, 3: 10, 40: 3} {
		t.Run(fmt.Sprint(brokers), func(t *testing.T) {
			c := fakeCluster(t, kfake.NumBrokers(brokers))
			b, err := OpenBrokers(c.ListenAddrs()[:1])
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(b.Close)
			host, port := hostPort(t, c.ListenAddrs()[0])
			named, err := b.Named(withTimeout(t), host, port)
			if err != nil || len(named) != want {
				t.Errorf("%d brokers: %d responses, want %d: %v", brokers, len(named), want, err)
			}
			for _, id := range named {
				if id != named[0] {
					t.Errorf("responses name different controllers: %v", named)
				}
			}
		})
	}
}
