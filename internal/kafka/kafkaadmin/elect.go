package kafkaadmin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxPartitionsPerElection is how many partitions one request names. A KRaft controller
// moves at most 10,000 leaders for one and refuses a larger one as a whole
// (MAX_RECORDS_PER_USER_OP, 3.4 to 3.9).
const maxPartitionsPerElection = 2000

// electionTimeout is how long a broker may wait for the new leaders. It is well below the
// caller's deadline, so that there is time to check the result.
const electionTimeout = 20 * time.Second

// Election is what became of an election of preferred leaders.
type Election struct {
	Elected  int                // partitions with another leader than before
	Away     int                // those whose preferred leader is not in sync, as on a lost broker: they keep the leader they have
	timedOut map[partition]bool // they may have been elected nevertheless
	refused  int
	first    error // of the refused ones
}

// ElectPreferred elects the preferred leader of every partition but those in
// except ("topic-partition", such as were led by another replica on purpose).
func ElectPreferred(ctx context.Context, cluster Cluster, except []string) (Election, error) {
	return electWhere(ctx, cluster, except, func(kadm.PartitionDetail) bool { return true })
}

// ReturnLeaders is ElectPreferred for only the partitions that one broker reports with another
// leader. That is cheap enough for every batch, but misses what the broker has not heard yet.
func ReturnLeaders(ctx context.Context, cluster Cluster, except []string) (Election, error) {
	return electWhere(ctx, cluster, except, canReturn)
}

// canReturn requires a preferred replica in the ISR, because a ZooKeeper-mode controller
// logs an error with a stack trace for each partition that it cannot elect.
func canReturn(p kadm.PartitionDetail) bool {
	return len(p.Replicas) > 0 && p.Leader != p.Replicas[0] && slices.Contains(p.ISR, p.Replicas[0])
}

func electWhere(ctx context.Context, cluster Cluster, except []string, match func(kadm.PartitionDetail) bool) (Election, error) {
	e := Election{timedOut: map[partition]bool{}}
	client, err := cluster.NewClient()
	if err != nil {
		return e, err
	}
	defer client.Close()
	wanted, err := partitionsExcept(ctx, client, except, match)
	if err != nil {
		return e, fmt.Errorf("elect preferred leaders: %w", err)
	}
	for part := range slices.Chunk(wanted, maxPartitionsPerElection) {
		if err := e.elect(ctx, client, part); err != nil {
			return e, fmt.Errorf("elect preferred leaders of %d partitions, after %d were elected: %w", len(part), e.Elected, err)
		}
	}
	if err := e.checkTimedOut(ctx, client); err != nil {
		return e, fmt.Errorf("check the leaders after an election timed out: %w", err)
	}
	if e.refused > 0 {
		return e, fmt.Errorf("elect preferred leaders: %d of %d partitions failed, such as %w", e.refused, e.refused+e.Elected, e.first)
	}
	return e, nil
}

type partition struct {
	topic  string
	number int32
}

// elect sends one request itself: the admin client hides why one was refused as
// a whole, which then reads like an election that nobody needed.
func (e *Election) elect(ctx context.Context, client *kgo.Client, part []partition) error {
	req := kmsg.NewPtrElectLeadersRequest()
	req.ElectionType, req.TimeoutMillis = int8(kadm.ElectPreferredReplica), int32(electionTimeout.Milliseconds())
	for _, p := range part { // in the order of topics
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != p.topic {
			topic := kmsg.NewElectLeadersRequestTopic()
			topic.Topic = p.topic
			req.Topics = append(req.Topics, topic)
		}
		last := &req.Topics[len(req.Topics)-1]
		last.Partitions = append(last.Partitions, p.number)
	}
	resp, err := req.RequestWith(ctx, client)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if errors.Is(err, kerr.RequestTimedOut) {
		for _, p := range part {
			e.timedOut[p] = true
		}
		return nil
	}
	if err != nil {
		return err
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			e.count(t.Topic, p.Partition, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return nil
}

func (e *Election) count(topic string, number int32, err error) {
	switch {
	case err == nil:
		e.Elected++
	case errors.Is(err, kerr.ElectionNotNeeded), errors.Is(err, kerr.UnknownTopicOrPartition): // deleted meanwhile
	case errors.Is(err, kerr.PreferredLeaderNotAvailable):
		e.Away++
	case errors.Is(err, kerr.RequestTimedOut):
		e.timedOut[partition{topic, number}] = true
	default:
		e.refused++
		if e.first == nil {
			e.first = fmt.Errorf("%s/%d: %w", topic, number, err)
		}
	}
}

// checkTimedOut counts the partitions without an answer by the leader that they have now.
func (e *Election) checkTimedOut(ctx context.Context, client *kgo.Client) error {
	if len(e.timedOut) == 0 {
		return nil
	}
	md, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, client) // kadm would answer from its cache
	if err != nil {
		return err
	}
	for _, t := range md.Topics {
		for _, p := range t.Partitions {
			switch {
			case t.Topic == nil || len(p.Replicas) == 0 || !e.timedOut[partition{*t.Topic, p.Partition}]:
			case p.Leader == p.Replicas[0]:
				e.Elected++
			case !slices.Contains(p.ISR, p.Replicas[0]):
				e.Away++
			default:
				e.count(*t.Topic, p.Partition, errNotElected)
			}
		}
	}
	return nil
}

var errNotElected = errors.New("the election timed out, and the leader has not changed")

// partitionsExcept lists the matching partitions without the excepted ones, by topic.
func partitionsExcept(ctx context.Context, client *kgo.Client, except []string, match func(kadm.PartitionDetail) bool) ([]partition, error) {
	md, err := kadm.NewClient(client).Metadata(ctx)
	if err != nil {
		return nil, err
	}
	left := make(map[string]bool, len(except))
	for _, name := range except {
		left[name] = true
	}
	var wanted []partition
	for _, t := range md.Topics.Sorted() {
		for _, p := range t.Partitions.Sorted() {
			if match(p) && !left[fmt.Sprintf("%s-%d", p.Topic, p.Partition)] {
				wanted = append(wanted, partition{p.Topic, p.Partition})
			}
		}
	}
	return wanted, nil
}
