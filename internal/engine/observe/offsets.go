package observe

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/kafka/traffic"
	"migrator/internal/zkread"
)

const (
	offsetsSource = "ListOffsets, ListGroups and OffsetFetch of each broker"
	offsetsEvery  = 15 * time.Second
	// gapPerOffset keeps the broker with the most offsets within the load budget.
	gapPerOffset = time.Millisecond
	// gapPerPartition bounds the traffic of a cluster with many brokers.
	gapPerPartition = 140 * time.Microsecond
	// A broker that hangs must not delay the sample of the others.
	offsetsLimit = 10 * time.Second
	// Each denial is a line in the broker's authorizer log.
	deniedFor = 10 * time.Minute
	// noTopicID is what brokers report before inter.broker.protocol.version 2.8.
	noTopicID = "AAAAAAAAAAAAAAAAAAAAAA"

	zkCommitsSource = "znodes under /consumers"
	zkCommitsEvery  = time.Minute
)

// offsetSampler runs beside the rounds. Only the one running sample uses denied.
type offsetSampler struct {
	kept[facts.Offsets]
	denied map[string]time.Time
}

func (o *Observer) sampleOffsets(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Offsets {
		return
	}
	s.Offsets = o.offsets.answer(offsetsSource, o.deps.Now())
	last, _ := s.Offsets.Get()
	every, seen := max(last.Every, offsetsEvery), *s
	if md, known := s.Metadata.Get(); known && len(md.Brokers) > 0 && !want.Headless {
		o.offsets.refresh(ctx, o, offsetsSource, every, scanLimit, func(ctx context.Context) (facts.Offsets, error) {
			partitions, _ := seen.Partitions().Get()
			return o.readOffsets(ctx, md.Brokers, partitions)
		})
	}
}

// brokerOffsets is one broker's part of a sample.
type brokerOffsets struct {
	ends   []kafkaread.PartitionOffset
	groups map[string]*kafkaread.Group
	err    error
}

func (o *Observer) readOffsets(ctx context.Context, brokers []facts.MetadataBroker, partitions []facts.Partition) (facts.Offsets, error) {
	now, canary := o.deps.Now(), o.m.Canary.Topic
	sample, led := emptySample(partitions, canary)
	wanted := func(group string) bool { return group != canary && now.Sub(o.offsets.denied[group]) >= deniedFor }
	critical := func(group string) bool { return traffic.MatchesGroup(o.m.Gates.CriticalGroups, group) }
	answers := make([]brokerOffsets, len(brokers))
	var reads errgroup.Group
	reads.SetLimit(brokersAtOnce)
	for i, b := range brokers {
		reads.Go(func() error {
			defer panics.Contain(ctx)
			ctx, cancel := context.WithTimeout(ctx, offsetsLimit)
			defer cancel()
			a, address := &answers[i], net.JoinHostPort(b.Host, strconv.Itoa(b.Port))
			if a.ends, a.err = o.sources.brokers.endOffsets(ctx, address, led[b.ID]); a.err == nil {
				a.groups, a.err = o.sources.brokers.groups(ctx, address, wanted, critical)
			}
			return a.err
		})
	}
	err := reads.Wait()
	if !slices.ContainsFunc(answers, func(a brokerOffsets) bool { return a.err == nil || len(a.ends) > 0 }) {
		return facts.Offsets{}, err
	}
	sample.AllListed = sample.AllListed && err == nil
	denied := map[string]time.Time{}
	for _, a := range answers {
		delete(a.groups, canary)
		for name, g := range a.groups {
			if g.Denied {
				denied[name] = now
			} else if g.Denied = !wanted(name); g.Denied {
				denied[name] = o.offsets.denied[name]
			}
		}
	}
	o.offsets.denied = denied
	return merged(sample, answers), nil
}

// emptySample lists the applications' topics, and returns their partitions by leader.
func emptySample(partitions []facts.Partition, canary string) (facts.Offsets, map[int32][]*facts.Partition) {
	every := max(offsetsEvery, time.Duration(len(partitions))*gapPerPartition)
	sample := facts.Offsets{Every: every, Topics: map[string]facts.TopicEnds{}, Groups: map[string]facts.GroupOffsets{}, AllListed: true}
	led := map[int32][]*facts.Partition{}
	for i := range partitions {
		p := &partitions[i]
		if p.Topic == "__consumer_offsets" && !p.HasLeader {
			sample.AllListed = false
		}
		if p.Topic == canary || strings.HasPrefix(p.Topic, "__") || len(p.Replicas) == 0 || !inRange(p.Partition, len(partitions)) {
			continue
		}
		topic := sample.Topics[p.Topic]
		for len(topic.Ends) <= int(p.Partition) {
			topic.Ends, topic.Leaders = append(topic.Ends, facts.NoOffset), append(topic.Leaders, -1)
		}
		if topic.Leaders[p.Partition] = p.Replicas[0]; p.TopicID != noTopicID {
			topic.ID = p.TopicID
		}
		if sample.Topics[p.Topic] = topic; p.HasLeader {
			led[p.Leader] = append(led[p.Leader], p)
		}
	}
	return sample, led
}

func inRange(partition int32, count int) bool { return partition >= 0 && int(partition) < count }

func merged(sample facts.Offsets, answers []brokerOffsets) facts.Offsets {
	names := make(map[string]string, len(sample.Topics))
	for name, topic := range sample.Topics {
		names[topic.ID] = name
	}
	for _, a := range answers {
		for _, p := range a.ends {
			if ends := sample.Topics[p.Topic].Ends; inRange(p.Partition, len(ends)) {
				ends[p.Partition] = p.Offset
			}
		}
		offsets := len(a.ends)
		for name, g := range a.groups {
			offsets += 1 + len(g.Offsets)
			group := facts.GroupOffsets{HasMembers: g.HasMembers, Rebalancing: g.Rebalancing, Denied: g.Denied, Unread: !g.Read && !g.Denied}
			// While a group moves, a former coordinator can answer too, or answer without any offset.
			if _, twice := sample.Groups[name]; g.Read && !twice && len(g.Offsets) > 0 {
				group.Committed = byPartition(g.Offsets, sample.Topics, names)
			}
			sample.Groups[name] = group
		}
		sample.Every = max(sample.Every, time.Duration(offsets)*gapPerOffset)
	}
	return sample
}

func byPartition(offsets []kafkaread.PartitionOffset, topics map[string]facts.TopicEnds, names map[string]string) map[string][]int64 {
	out := map[string][]int64{}
	for _, p := range offsets {
		topic := cmp.Or(p.Topic, names[p.TopicID])
		count := len(topics[topic].Ends)
		if !inRange(p.Partition, count) {
			continue
		}
		if out[topic] == nil {
			out[topic] = slices.Repeat([]int64{facts.NoOffset}, count)
		}
		out[topic][p.Partition] = p.Offset
	}
	return out
}

func scanZKCommits(ctx context.Context, r *zkread.Reader) (facts.ZKCommits, error) {
	commits := facts.ZKCommits{}
	_, err := r.Contents(ctx, "/consumers", func(z zkread.Znode) error {
		if !z.Readable {
			return fmt.Errorf("%w: give migrator's ZooKeeper identity the READ permission on %s and the znodes below it", errDenied, sanitize.Line(z.Path))
		}
		commits.Add(z.Path, z.ModifiedMs)
		return nil
	}, nil)
	return commits, err
}
