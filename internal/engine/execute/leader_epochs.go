package execute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
)

// stuckISRs are the states of under-replicated partitions whose ISR could not grow after the
// revert, and the leader epoch that each needs.
//
// Every KRaft failover rewrites the state znodes, so their versions get ahead of the partition
// epochs that the leaders know. A ZooKeeper-mode controller then rejects their ISR changes, and a
// leader accepts the new partition epoch only together with a higher leader epoch. Other
// partitions get one when the first of their replicas is restarted.
func stuckISRs(states map[string]map[int32]zkread.PartitionState, log *kraftlog.Image) map[string]int32 {
	out := map[string]int32{}
	if log == nil {
		return out
	}
	for topic, partitions := range states {
		for id, state := range partitions {
			p := log.Topics[topic].Partitions[id]
			if len(state.ISR) < len(p.Replicas) && state.ZnodeVersion > p.PartitionEpoch {
				out[zkread.StatePath(topic, id)] = p.LeaderEpoch + 1
			}
		}
	}
	return out
}

// RaiseLeaderEpochs sets leader_epoch in each partition state that has a lower one.
func (z *ZNodes) RaiseLeaderEpochs(ctx context.Context, to map[string]int32) error {
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(raisesAtOnce)
	for path, epoch := range to {
		all.Go(func() (err error) {
			for range mostLooks {
				if err = z.raiseLeaderEpoch(ctx, z.full(path), epoch); err == nil {
					return nil
				}
				if !again(err) && !errors.Is(err, zk.ErrBadVersion) {
					break
				}
			}
			return z.failed(fmt.Sprintf("raise the leader epoch in %s to %d", path, epoch), err)
		})
	}
	return all.Wait()
}

func (z *ZNodes) raiseLeaderEpoch(ctx context.Context, path string, epoch int32) error {
	_, err := call(ctx, func() (*zk.Stat, error) {
		data, stat, err := z.conn.Get(path)
		if err != nil {
			return nil, err
		}
		var fields map[string]json.RawMessage
		if err := json.Unmarshal(data, &fields); err != nil {
			return nil, err
		}
		current, err := strconv.Atoi(string(fields["leader_epoch"]))
		if err != nil || current >= int(epoch) {
			return nil, err
		}
		fields["leader_epoch"] = strconv.AppendInt(nil, int64(epoch), 10)
		if data, err = json.Marshal(fields); err != nil {
			return nil, err
		}
		return z.conn.Set(path, data, stat.Version)
	})
	return err
}
