package kafkaread

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"migrator/internal/kafka/facts"
)

// metadataTopic is the one partition of the quorum, number 0.
const metadataTopic = "__cluster_metadata"

// Controllers asks each KRaft controller directly, over a client of its own:
// a dead one delays nobody's question but its own. Safe for concurrent use.
type Controllers struct {
	nodes map[int32]*node
}

// OpenControllers takes the controllers' listeners as host:port by node id; it
// connects to none yet.
func OpenControllers(addresses map[int32]string, opts ...Option) (*Controllers, error) {
	c := &Controllers{nodes: make(map[int32]*node, len(addresses))}
	for id, addr := range addresses {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			c.Close()
			return nil, fmt.Errorf("open controller %d: address %.100q: %w", id, addr, err)
		}
		n, err := dial(addr, newSettings(opts), true)
		if err != nil {
			c.Close()
			return nil, fmt.Errorf("open controller %d: %w", id, err)
		}
		c.nodes[id] = n
	}
	return c, nil
}

// Close ends all connections; later calls fail.
func (c *Controllers) Close() {
	for _, n := range c.nodes {
		n.close()
	}
}

func (c *Controllers) node(id int32) (*node, error) {
	n, ok := c.nodes[id]
	if !ok {
		return nil, fmt.Errorf("controller %d: its address is unknown", id)
	}
	return n, nil
}

// API asks one controller what it is.
func (c *Controllers) API(ctx context.Context, id int32) (API, error) {
	n, err := c.node(id)
	if err != nil {
		return API{}, err
	}
	api, err := n.api(ctx)
	if err != nil {
		return API{}, fmt.Errorf("controller %d: %w", id, err)
	}
	return api, nil
}

// Quorum asks one controller. That it does not lead is an answer, not an error.
func (c *Controllers) Quorum(ctx context.Context, id int32) (facts.Quorum, error) {
	n, err := c.node(id)
	if err != nil {
		return facts.Quorum{}, err
	}
	resp, err := ask[*kmsg.DescribeQuorumResponse](ctx, n, describeQuorum())
	if err != nil {
		return facts.Quorum{}, fmt.Errorf("controller %d: %w", id, err)
	}
	q, err := quorumOf(resp)
	if err != nil {
		return facts.Quorum{}, fmt.Errorf("controller %d: DescribeQuorum at %s: %w", id, n.addr, err)
	}
	// Only a leader names itself. Under the wrong id its node would be stopped as a follower.
	if q.HasLeader && q.Leader != id {
		return facts.Quorum{}, &IdentityError{Addr: n.addr, Want: id, Got: q.Leader}
	}
	return q, nil
}

// IdentityError is a controller that answers at another one's address.
type IdentityError struct {
	Addr      string
	Want, Got int32
}

// Error names both ids and what to correct.
func (e *IdentityError) Error() string {
	return fmt.Sprintf("%s is the address of controller %d in migrations.yaml, but controller %d responds there: correct the host and port of both controllers, or the DNS entry or port forwarding",
		e.Addr, e.Want, e.Got)
}

func describeQuorum() *kmsg.DescribeQuorumRequest {
	partition := kmsg.NewDescribeQuorumRequestTopicPartition()
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic, topic.Partitions = metadataTopic, append(topic.Partitions, partition)
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = append(req.Topics, topic)
	return req
}

func quorumOf(resp *kmsg.DescribeQuorumResponse) (facts.Quorum, error) {
	if err := codeErr(resp.ErrorCode); err != nil {
		return facts.Quorum{}, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return facts.Quorum{}, errors.New("the response does not contain exactly one partition")
	}
	p := resp.Topics[0].Partitions[0]
	err := codeErr(p.ErrorCode)
	if errors.Is(err, kerr.NotLeaderForPartition) {
		return facts.Quorum{}, nil // the leader fields of this answer are 0, not a hint
	}
	if err != nil {
		return facts.Quorum{}, err
	}
	q := facts.Quorum{
		IsLeader: true, Leader: p.LeaderID, HasLeader: p.LeaderID >= 0, Epoch: p.LeaderEpoch,
		HighWatermark: p.HighWatermark, HasHighWatermark: p.HighWatermark >= 0,
		Voters: replicasOf(p.CurrentVoters), Observers: replicasOf(p.Observers),
	}
	if !q.HasHighWatermark {
		q.HighWatermark = 0
	}
	return q, nil
}

func replicasOf(states []kmsg.DescribeQuorumResponseTopicPartitionReplicaState) []facts.Replica {
	out := make([]facts.Replica, 0, len(states))
	for _, s := range states {
		r := facts.Replica{
			ID: s.ReplicaID, LogEndOffset: max(0, s.LogEndOffset),
			LastFetch: millis(s.LastFetchTimestamp), LastCaughtUp: millis(s.LastCaughtUpTimestamp),
		}
		out = append(out, r)
	}
	return out
}

func millis(ms int64) time.Time {
	if ms < 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}
