package kafkaread

import (
	"context"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// Controller is a client for a single controller, identified only by its address.
type Controller struct{ node *node }

// OpenController returns a client that connects on its first request.
func OpenController(address string, opts ...Option) (*Controller, error) {
	n, err := dial(address, newSettings(opts), true)
	if err != nil {
		return nil, err
	}
	return &Controller{n}, nil
}

// Close closes the client's connections.
func (c *Controller) Close() { c.node.close() }

// API returns the node's supported APIs and features.
func (c *Controller) API(ctx context.Context) (API, error) { return c.node.api(ctx) }

// Quorum returns the controller's DescribeQuorum response.
func (c *Controller) Quorum(ctx context.Context) (facts.Quorum, error) {
	resp, err := ask[*kmsg.DescribeQuorumResponse](ctx, c.node, describeQuorum())
	if err != nil {
		return facts.Quorum{}, err
	}
	return quorumOf(resp)
}

// Peers returns the addresses of all controllers that have ever registered (KIP-919), including
// those that no longer exist. Any controller can respond, even without a leader.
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
