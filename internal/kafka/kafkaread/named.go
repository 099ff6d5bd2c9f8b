package kafkaread

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
)

const (
	// chance is how often at most a broker led by KRaft may seem to be led by a
	// broker: once in so many tries.
	chance = 50_000
	// mostAnswers is what that takes in a cluster of three.
	mostAnswers = 10
)

// answersNeeded: each answer lists all brokers, so a large cluster is asked less
// often, and one at random is named twice all the more seldom.
func answersNeeded(brokers int) int {
	times := 1
	for odds := brokers; odds < chance && times < mostAnswers; odds *= brokers {
		times++
	}
	return times
}

// Named asks one broker several times whom it takes for the controller. A
// broker led by KRaft answers with a random live broker each time (3.4 to 3.9),
// so only equal answers mean anything. An answer that names nobody is an error.
func (b *Brokers) Named(ctx context.Context, host string, port int) ([]int32, error) {
	n := b.nodeAt(host, port)
	first, brokers, err := n.named(ctx)
	if err != nil {
		return nil, err
	}
	out := make([]int32, answersNeeded(brokers))
	out[0] = first
	others, ctx := errgroup.WithContext(ctx)
	for i := range out[1:] { // at once: in turn, a distant broker would have to be that many times faster
		others.Go(func() (err error) {
			defer panics.Contain(ctx)
			out[1+i], _, err = n.named(ctx)
			return err
		})
	}
	if err := others.Wait(); err != nil {
		return nil, err
	}
	return out, nil
}

// named is one answer, and how many brokers it lists.
func (n *node) named(ctx context.Context) (id int32, brokers int, err error) {
	resp, err := n.brokersOnly(ctx)
	switch {
	case err != nil:
		return 0, 0, err
	case resp.ControllerID < 0:
		return 0, 0, fmt.Errorf("Metadata at %s names no controller", n.addr)
	}
	return resp.ControllerID, len(resp.Brokers), nil
}

// brokersOnly asks for Metadata without any topic.
func (n *node) brokersOnly(ctx context.Context) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{}
	return ask[*kmsg.MetadataResponse](ctx, n, req)
}

// controllerOf is the broker that n takes for the controller.
func (b *Brokers) controllerOf(ctx context.Context, n *node) (*node, error) {
	resp, err := n.brokersOnly(ctx)
	if err != nil {
		return nil, err
	}
	for _, broker := range resp.Brokers {
		if broker.NodeID == resp.ControllerID {
			return b.nodeAt(broker.Host, int(broker.Port)), nil
		}
	}
	return nil, fmt.Errorf("Metadata at %s names no controller", n.addr)
}
