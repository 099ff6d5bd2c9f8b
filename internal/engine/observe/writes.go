package observe

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/panics"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
)

const (
	writesSource = "ListOffsets and DescribeProducers of each broker"
	// recentWrites is how long a write that was not idempotent counts. Its partition is not asked meanwhile.
	recentWrites = time.Hour
	// idempotentFor is the number of samples for which a result outlasts a broker's restart.
	idempotentFor = 4
)

// writeSampler finds writes that are not idempotent without reading a record: a partition has grown
// by more than the sequence numbers of its producers. Transaction markers count as such writes.
// Only the one running sample uses partitions.
type writeSampler struct {
	kept[facts.Writes]
	partitions map[facts.PartitionKey]writeHistory
}

// writeHistory is what the samples have shown of one partition.
type writeHistory struct {
	producers   kafkaread.Producers // nil before the first sample
	end         int64               // read after producers
	compared    time.Time
	unexplained time.Time // when the partition last grew by records of no known producer
}

// after compares a partition with its last sample. The reads of the producers enclose those of the
// end offsets, so a concurrent idempotent write is never taken for another kind.
func (h writeHistory) after(endBefore int64, producers kafkaread.Producers, endAfter int64, now time.Time) writeHistory {
	switch {
	case h.producers == nil:
		return writeHistory{producers: producers, end: endAfter}
	case endBefore-h.end > producers.RecordsSince(h.producers):
		return writeHistory{unexplained: now}
	}
	return writeHistory{producers: producers, end: endAfter, compared: now}
}

func (o *Observer) sampleWrites(ctx context.Context, s *facts.Snapshot, want Want) {
	if !want.Writes {
		return
	}
	s.Writes = o.writes.answer(writesSource, o.deps.Now())
	offsets, _ := s.Offsets.Get()
	every, seen := 2*max(offsets.Every, offsetsEvery), *s
	if s.Migrated() && s.Partitions().Known() {
		o.writes.refresh(ctx, o, writesSource, every, scanLimit, func(ctx context.Context) (facts.Writes, error) {
			return o.readWrites(ctx, seen, every)
		})
	}
}

func (o *Observer) readWrites(ctx context.Context, s facts.Snapshot, every time.Duration) (facts.Writes, error) {
	md, _ := s.Metadata.Get()
	readable, err := o.sources.brokers.readable(ctx, md.From)
	if err != nil {
		return facts.Writes{}, err
	}
	now, history := o.deps.Now(), map[facts.PartitionKey]writeHistory{}
	partitions, _ := s.Partitions().Get()
	led := map[int32][]*facts.Partition{}
	for i, p := range partitions {
		history[p.Key()] = o.writes.partitions[p.Key()]
		if p.HasLeader && !cluster.WrittenByCoordinator(p.Topic) && now.Sub(history[p.Key()].unexplained) > recentWrites {
			led[p.Leader] = append(led[p.Leader], &partitions[i])
		}
	}
	answers := make([]map[facts.PartitionKey]writeHistory, len(md.Brokers))
	var reads errgroup.Group
	reads.SetLimit(brokersAtOnce)
	for i, b := range md.Brokers {
		reads.Go(func() (err error) {
			defer panics.Contain(ctx)
			answers[i], err = o.compareWrites(ctx, net.JoinHostPort(b.Host, strconv.Itoa(b.Port)), led[b.ID], history, readable)
			return err
		})
	}
	refusal, err := o.limitRefusal(ctx, s)
	if err = errors.Join(err, reads.Wait()); err != nil { // those partitions become unknown
		o.deps.Log.Debug("cannot sample all producers", "cluster", o.m.Name, "error", err.Error())
	}
	for _, answer := range answers {
		maps.Copy(history, answer)
	}
	o.writes.partitions = history
	writes := facts.Writes{Idempotent: map[facts.PartitionKey]bool{}, LimitRefused: refusal}
	for key, h := range history {
		if idempotent := now.Sub(h.compared) <= idempotentFor*every; idempotent || !h.unexplained.IsZero() {
			writes.Idempotent[key] = idempotent
		}
	}
	return writes, nil
}

// compareWrites samples the partitions of one leader. After an error, it returns those that were read.
func (o *Observer) compareWrites(ctx context.Context, address string, led []*facts.Partition,
	history map[facts.PartitionKey]writeHistory, readable map[string]bool) (map[facts.PartitionKey]writeHistory, error) {
	ctx, cancel := context.WithTimeout(ctx, offsetsLimit)
	defer cancel()
	now, brokers, next := o.deps.Now(), o.sources.brokers, map[facts.PartitionKey]writeHistory{}
	before, beforeErr := brokers.logEnds(ctx, address, led)
	changed := slices.DeleteFunc(led, func(p *facts.Partition) bool {
		h := history[p.Key()]
		end, read := before[p.Key()]
		idle := h.producers != nil && end == h.end
		switch {
		case !read:
		case !readable[p.Topic]: // any growth is unexplained
			next[p.Key()] = h.after(end, kafkaread.Producers{}, end, now)
		case idle:
			next[p.Key()] = h.after(end, h.producers, end, now)
		default:
			return false
		}
		return true
	})
	producers, producersErr := brokers.producers(ctx, address, changed)
	after, afterErr := brokers.logEnds(ctx, address, changed)
	for key, end := range after {
		if active, described := producers[key]; described {
			next[key] = history[key].after(before[key], active, end, now)
		}
	}
	return next, errors.Join(beforeErr, producersErr, afterErr)
}

// limitRefusal asks whether migrator may set a connection limit. Any broker stands for all.
func (o *Observer) limitRefusal(ctx context.Context, s facts.Snapshot) (string, error) {
	log, _ := s.Log.Get()
	broker := o.m.Inventory().Brokers[0].ID
	return o.sources.controllers.configRefusal(ctx, log.Leader, broker, log.ConnectionLimit(broker)[0])
}
