package kafkaread

import (
	"context"
	"net"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// Unfenced is Metadata without topics, which is cheap on a cluster of any size.
func (b *Brokers) Unfenced(ctx context.Context) (facts.Metadata, error) {
	return first(ctx, b, func(ctx context.Context, n *node) (facts.Metadata, error) {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = []kmsg.MetadataRequestTopic{}
		resp, err := ask[*kmsg.MetadataResponse](ctx, n, req)
		if err != nil {
			return facts.Metadata{}, err
		}
		return metadataOf(resp)
	})
}

// VoterAddresses asks the leader for the host:port of each voter's listeners, as the metadata log of a dynamic quorum has them.
func (c *Controller) VoterAddresses(ctx context.Context) (map[int32][]string, error) {
	resp, err := ask[*kmsg.DescribeQuorumResponse](ctx, c.node, describeQuorum())
	if err == nil {
		err = codeErr(resp.ErrorCode)
	}
	if err != nil {
		return nil, err
	}
	addresses := map[int32][]string{}
	for _, n := range resp.Nodes {
		for _, l := range n.Listeners {
			addresses[n.NodeID] = append(addresses[n.NodeID], net.JoinHostPort(l.Host, strconv.Itoa(int(l.Port))))
		}
	}
	return addresses, nil
}

// ClusterID asks a controller which cluster it belongs to.
func (c *Controller) ClusterID(ctx context.Context) (string, error) {
	resp, err := c.describeCluster(ctx)
	if err != nil {
		return "", err
	}
	return resp.ClusterID, nil
}
