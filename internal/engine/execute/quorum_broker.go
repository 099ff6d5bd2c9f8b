package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/quorum/recovery"
	"migrator/internal/remote/connect"
)

// restart gives a broker its new list. Its file is written while it is stopped, so one that has the file needs no second stop.
func (q *Quorum) restart(ctx context.Context, m member, step recovery.Step) (string, error) {
	written, err := m.written(ctx, step)
	if err != nil {
		return "", err
	}
	return q.withBrokerPolicy(ctx, m, !written, func() error { return q.restartWithFile(ctx, m, step, written) })
}

func (q *Quorum) restartWithFile(ctx context.Context, m member, step recovery.Step, written bool) error {
	brokers, err := connect.Brokers(q.Cluster.Kafka)
	if err != nil {
		return err
	}
	defer brokers.Close()
	if !written {
		if err := q.retryUntil(ctx, func() error { return q.checkSafeToStop(ctx, brokers, m) }); err != nil {
			return err
		}
		if err := m.stop(ctx); err != nil {
			return err
		}
		if err := q.replaceFile(ctx, m, step); err != nil {
			return errors.Join(err, q.start(ctx, m)) // better with the old list than down
		}
	}
	if err := q.start(ctx, m); err != nil {
		return err
	}
	return q.retryUntil(ctx, func() error {
		if err := m.checkRunning(ctx); err != nil {
			return err
		}
		metadata, alive, err := peersOf(ctx, brokers, m.ID)
		if err != nil || !alive[m.ID] {
			return cmp.Or(err, fmt.Errorf("%s is not serving requests yet", m.Name()))
		}
		return recovery.CheckInSync(m.ID, metadata.Partitions)
	})
}

// checkSafeToStop: without a leader a broker neither stops nor starts.
func (q *Quorum) checkSafeToStop(ctx context.Context, brokers *kafkaread.Brokers, m member) error {
	if _, _, err := q.findLeader(ctx); err != nil {
		return err
	}
	if running, err := isRunning(ctx, m.Node, m.disk); err != nil || !running {
		return err
	}
	if err := q.checkTopicsVisible(ctx, brokers); err != nil {
		return err
	}
	metadata, alive, err := peersOf(ctx, brokers, m.ID)
	if err != nil {
		return err
	}
	topics := map[string]bool{}
	for _, p := range metadata.Partitions {
		topics[p.Topic] = true
	}
	minISR, err := brokers.MinISR(ctx, slices.Sorted(maps.Keys(topics)))
	if err != nil {
		return err
	}
	return recovery.CheckSafeToStop(m.ID, metadata.Partitions, minISR, alive)
}

// checkTopicsVisible: brokers leave out what we may not describe, and the rest looks healthy.
func (q *Quorum) checkTopicsVisible(ctx context.Context, brokers *kafkaread.Brokers) error {
	if q.topicsSeen {
		return nil
	}
	log, err := q.leaderLog(ctx)
	if err != nil {
		return err
	}
	image, err := log.ImageWithoutACLs()
	if err != nil {
		return recovery.Refuse("the topics cannot be read from the leader's metadata log (%v): apply the controller list from the plan to the brokers manually, one at a time", err)
	}
	hidden, _, err := brokers.Hidden(ctx, slices.Sorted(maps.Keys(image.Topics)))
	if len(hidden) > 0 {
		return recovery.Refuse("migrator is not authorized to see %d topics, such as %s, so it cannot verify that a restart is safe: grant it Describe and DescribeConfigs on all topics", len(hidden), sanitize.Line(hidden[0]))
	}
	q.topicsSeen = err == nil
	return err
}

// peersOf is the partitions of a broker, and which of their brokers answer.
func peersOf(ctx context.Context, brokers *kafkaread.Brokers, id int32) (facts.Metadata, map[int32]bool, error) {
	metadata, err := brokers.Metadata(ctx)
	metadata.Partitions = slices.DeleteFunc(metadata.Partitions, func(p facts.Partition) bool { return !slices.Contains(p.Replicas, id) })
	peers, alive := map[int32]bool{id: true}, map[int32]bool{}
	for _, p := range metadata.Partitions {
		for _, peer := range p.ISR {
			peers[peer] = true
		}
	}
	ctx, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	var mu sync.Mutex
	var group sync.WaitGroup
	for _, b := range metadata.Brokers {
		if peers[b.ID] {
			group.Go(func() {
				_, err := brokers.API(ctx, b.Host, b.Port)
				mu.Lock()
				defer mu.Unlock()
				alive[b.ID] = err == nil
			})
		}
	}
	group.Wait()
	return metadata, alive, err
}
