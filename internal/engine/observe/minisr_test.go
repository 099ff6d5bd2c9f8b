package observe

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/kafka/kraftlog"
)

func forAnyTopics(read func(context.Context) (map[string]int, error)) func(context.Context, []string) (minISRs, error) {
	return fromFiles(func(ctx context.Context, _ []string) (map[string]int, error) { return read(ctx) })
}

func fromFiles(read func(context.Context, []string) (map[string]int, error)) func(context.Context, []string) (minISRs, error) {
	return func(ctx context.Context, topics []string) (minISRs, error) {
		values, err := read(ctx, topics)
		out := minISRs{}
		for topic, n := range values {
			out[topic] = kafkaread.TopicMinISR{Replicas: n, FromFile: true}
		}
		return out, err
	}
}

func TestMinISR_OfManyTopicsComesFromTheSourceOfTruth(t *testing.T) {
	const topics = 1000
	var md facts.Metadata
	want, current, outdated := map[string]int{}, topicConfigs{}, topicConfigs{}
	image := kraftlog.Image{HasState: true, State: cluster.StatePostMigration, Topics: map[string]kraftlog.Topic{}, TopicConfigs: current}
	for i := range topics {
		name := fmt.Sprintf("t%03d", i)
		md.Partitions = append(md.Partitions, facts.Partition{Topic: name})
		want[name], current[name], outdated[name], image.Topics[name] = 2, nil, nil, kraftlog.Topic{}
	}
	want["t000"] = 1 // changed after the store was read
	want["t900"], current["t900"] = 3, map[string]string{"min.insync.replicas": " 3"}
	want["t901"] = 4 // not in the store yet
	delete(current, "t901")
	delete(image.Topics, "t901")

	zkBrokers := []facts.Registration{{ID: 1}}
	for name, c := range map[string]struct {
		brokers   []facts.Registration
		inZK      topicConfigs
		logErr    error
		described int
	}{
		"ZooKeeper":    {zkBrokers, current, errors.New("no quorum"), maxDescribed + 1},
		"metadata log": {zkBrokers, outdated, nil, maxDescribed + 1},
		"unknown":      {nil, outdated, errors.New("no quorum"), topics},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, described := healthy(), 0
				s.brokers.metadata, s.zk.registered, s.zk.topicConfigs = says(md), says(c.brokers), says(c.inZK)
				s.controllers.log = func(_ context.Context, leader int32, q facts.Quorum) (facts.Log, error) {
					return facts.Log{Leader: leader, Epoch: q.Epoch, Image: image}, c.logErr
				}
				s.brokers.minISR = fromFiles(func(_ context.Context, names []string) (map[string]int, error) {
					out := map[string]int{}
					for _, name := range names {
						out[name] = want[name]
					}
					described += len(names)
					return out, nil
				})
				o := newObserver(threeAndThree(), Deps{}, s)
				got, _ := o.Round(t.Context(), Want{MinISR: true, Log: true, Headless: true}).MinISR.Get()
				if !maps.Equal(got, want) || described != c.described {
					t.Errorf("described %d topics, want %d; %d values, of which t500=%d, t900=%d, t901=%d", described, c.described, len(got), got["t500"], got["t900"], got["t901"])
				}
				closed(t, o)
			})
		})
	}
}

func TestMinISR_KeepsItsLastAnswerWhileZooKeeperIsBusy(t *testing.T) {
	var md facts.Metadata
	configs := topicConfigs{}
	for i := range 1000 {
		md.Partitions, configs[fmt.Sprint("t", i)] = append(md.Partitions, facts.Partition{Topic: fmt.Sprint("t", i)}), nil
	}
	for name, c := range map[string]struct {
		yield     bool
		zkErr     error
		described int
	}{
		"idle":           {described: maxDescribed},
		"Kafka syncs":    {yield: true},
		"a read expires": {zkErr: context.DeadlineExceeded},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, described := healthy(), 0
				var zkErr error
				s.brokers.metadata, s.zk.topicConfigs = says(md), says(configs)
				s.zk.registered = func(context.Context) ([]facts.Registration, error) { return []facts.Registration{{ID: 1}}, zkErr }
				s.brokers.minISR = fromFiles(func(_ context.Context, names []string) (map[string]int, error) {
					out := map[string]int{}
					for _, name := range names {
						out[name] = 2
					}
					described += len(names)
					return out, nil
				})
				o := newObserver(threeAndThree(), Deps{}, s)
				o.Round(t.Context(), Want{MinISR: true})
				time.Sleep(minISREvery)
				zkErr, described = c.zkErr, 0
				got, _ := o.Round(t.Context(), Want{MinISR: true, Yield: c.yield}).MinISR.Get()
				if synctest.Wait(); len(got) != len(configs) || described != c.described {
					t.Errorf("%d values; described %d topics, want %d", len(got), described, c.described)
				}
				closed(t, o)
			})
		})
	}
}
