package observe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/facts"
)

const (
	catchUpEvery  = 5 * time.Second
	catchUpSource = "DescribeLogDirs of out-of-sync replicas and their leaders"
)

// laggard is an out-of-sync replica.
type laggard struct {
	topic                     string
	partition, broker, leader int32
}

// measureCatchUp runs beside the rounds, because it may ask every leader.
func (o *Observer) measureCatchUp(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.CatchUp {
		o.catchUp = nil
		return
	}
	md, ok := s.Metadata.Get()
	if !ok {
		return
	}
	live := make(map[int32]facts.MetadataBroker, len(md.Brokers))
	for _, b := range md.Brokers {
		live[b.ID] = b
	}
	behind := laggards(md.Partitions, live)
	if len(behind) == 0 {
		o.catchUp = nil
		return
	}
	if o.catchUp == nil {
		o.catchUp = &kept[facts.CatchUp]{}
	}
	now := o.deps.Now()
	previous := o.catchUp.answer(catchUpSource, now)
	s.CatchUp = previous
	o.catchUp.refresh(ctx, o, catchUpSource, catchUpEvery, scanLimit, func(ctx context.Context) (facts.CatchUp, error) {
		out, err := o.bytesBehind(ctx, behind, live)
		if before, ok := previous.Get(); ok && now.After(previous.Begun()) {
			out.BytesPerSecond = new(float64(before.BytesLeft-out.BytesLeft) / now.Sub(previous.Begun()).Seconds())
		}
		return out, err
	})
}

func laggards(partitions []facts.Partition, live map[int32]facts.MetadataBroker) []laggard {
	var out []laggard
	for i := range partitions {
		p := &partitions[i]
		for _, id := range p.OutOfSync() {
			_, follows := live[id]
			if _, leads := live[p.Leader]; follows && leads && p.HasLeader {
				out = append(out, laggard{p.Topic, p.Partition, id, p.Leader})
			}
		}
	}
	return out
}

func (o *Observer) bytesBehind(ctx context.Context, behind []laggard, live map[int32]facts.MetadataBroker) (facts.CatchUp, error) {
	wanted := map[int32]map[string][]int32{}
	for _, l := range behind {
		for _, id := range []int32{l.broker, l.leader} {
			if wanted[id] == nil {
				wanted[id] = map[string][]int32{}
			}
			wanted[id][l.topic] = append(wanted[id][l.topic], l.partition)
		}
	}
	var (
		wg    sync.WaitGroup
		mu    sync.Mutex
		errs  []error
		sizes = make(map[int32]map[string]map[int32]int64, len(wanted))
		turns = make(chan struct{}, brokersAtOnce)
	)
	for id, partitions := range wanted {
		turns <- struct{}{}
		wg.Go(func() {
			defer panics.Contain(ctx)
			defer func() { <-turns }()
			found, err := o.sources.brokers.logSizes(ctx, live[id].Host, live[id].Port, partitions)
			mu.Lock()
			defer mu.Unlock()
			sizes[id], errs = found, append(errs, err)
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return facts.CatchUp{}, err
	}
	out := facts.CatchUp{Replicas: len(behind), ByBroker: map[int32]facts.Backlog{}}
	for _, l := range behind {
		// A missing size would look like progress.
		full, ok := sizes[l.leader][l.topic][l.partition]
		if !ok {
			return facts.CatchUp{}, fmt.Errorf("broker %d did not report the size of a partition that it leads", l.leader)
		}
		left, others := max(0, full-sizes[l.broker][l.topic][l.partition]), out.ByBroker[l.broker]
		out.BytesLeft += left
		out.ByBroker[l.broker] = facts.Backlog{Replicas: others.Replicas + 1, BytesLeft: others.BytesLeft + left}
	}
	return out, nil
}
