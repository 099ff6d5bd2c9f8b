package observe

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
)

const (
	remoteLogsSource = "ListOffsets of the last tiered offsets"
	remoteLogsEvery  = 2 * time.Second
	// remoteLogsAtRest applies while only rebalancing needs the answer.
	remoteLogsAtRest = 15 * time.Second
)

func (o *Observer) sampleRemoteLogs(ctx context.Context, s *facts.Snapshot, want Want) {
	partitions, known := s.Partitions().Get()
	if !known || !slices.ContainsFunc(cluster.IDs(o.m.Inventory().Brokers), s.Tiered) {
		return
	}
	s.RemoteLogs = o.remoteLogs.answer(remoteLogsSource, o.deps.Now())
	every := remoteLogsAtRest
	if len(want.Batch) > 0 {
		every = remoteLogsEvery
	}
	o.remoteLogs.refresh(ctx, o, remoteLogsSource, every, offsetsLimit, func(ctx context.Context) (facts.RemoteLogs, error) {
		return o.readRemoteLogs(ctx, partitions, want.Batch), nil
	})
}

// readRemoteLogs compares the followers that may become leaders with their present leaders.
func (o *Observer) readRemoteLogs(ctx context.Context, partitions []facts.Partition, restarted []int32) facts.RemoteLogs {
	asked := map[int32][]*facts.Partition{}
	for i, p := range partitions {
		followers := slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool {
			mayLead := id == p.Replicas[0] || slices.Contains(restarted, id)
			return id == p.Leader || !mayLead
		})
		if len(followers) > 0 {
			for _, id := range append(followers, p.Leader) {
				asked[id] = append(asked[id], &partitions[i])
			}
		}
	}
	answers := o.askRemoteRanges(ctx, asked)
	loaded := facts.RemoteLogs{}
	for follower, own := range asked {
		for _, p := range own {
			replica, answered := answers[follower][p.Key()]
			leader, leaderAnswered := answers[p.Leader][p.Key()]
			if answered && leaderAnswered {
				loaded[facts.ReplicaKey{PartitionKey: p.Key(), Broker: follower}] = replica.LastTiered != facts.NoOffset || leader.Empty()
			}
		}
	}
	return loaded
}

// askRemoteRanges leaves out the partitions that a broker does not answer for.
func (o *Observer) askRemoteRanges(ctx context.Context, asked map[int32][]*facts.Partition) map[int32]kafkaread.RemoteRanges {
	var mu sync.Mutex
	var reads errgroup.Group
	reads.SetLimit(brokersAtOnce)
	answers := map[int32]kafkaread.RemoteRanges{}
	for id, partitions := range asked {
		reads.Go(func() error {
			defer panics.Contain(ctx)
			address, _ := o.book.address(id)
			ranges, err := o.sources.brokers.remoteRanges(ctx, address, partitions)
			mu.Lock()
			defer mu.Unlock()
			answers[id] = ranges
			return err
		})
	}
	if err := reads.Wait(); err != nil {
		o.deps.Log.Debug("cannot read all tiered offsets", "cluster", o.m.Name, "error", err.Error())
	}
	return answers
}
