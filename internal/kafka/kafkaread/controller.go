package kafkaread

import (
	"context"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// Controller is one that is known by its address alone.
type Controller struct{ node *node }

// OpenController connects to nothing yet.
func OpenController(address string, opts ...Option) (*Controller, error) {
	n, err := dial(address, newSettings(opts), true)
	if err != nil {
		return nil, err
	}
	return &Controller{n}, nil
}

// Close ends its connections.
func (c *Controller) Close() { c.node.close() }

// API asks what it is.
func (c *Controller) API(ctx context.Context) (API, error) { return c.node.api(ctx) }

// Quorum is as that of Controllers.
func (c *Controller) Quorum(ctx context.Context) (facts.Quorum, error) {
	resp, err := ask[*kmsg.DescribeQuorumResponse](ctx, c.node, describeQuorum())
	if err != nil {
		return facts.Quorum{}, err
	}
	return quorumOf(resp)
}

// Peers are the addresses of all controllers that ever registered (KIP-919), also of those
// that are gone. Any controller tells them, with or without a leader.
func (c *Controller) Peers(ctx context.Context) (map[int32]string, error) {
	resp, err := c.describeCluster(ctx)
	if err != nil {
		return nil, err
	}
	peers := map[int32]string{}
	for _, p := range resp.Brokers {
		peers[p.NodeID] = net.JoinHostPort(p.Host, strconv.Itoa(int(p.Port)))
	}
	return peers, nil
}

func (c *Controller) describeCluster(ctx context.Context) (*kmsg.DescribeClusterResponse, error) {
	const controllers = 2
	req := kmsg.NewPtrDescribeClusterRequest()
	req.EndpointType = controllers
	resp, err := ask[*kmsg.DescribeClusterResponse](ctx, c.node, req)
	if err == nil {
		err = codeErr(resp.ErrorCode)
	}
	return resp, err
}
