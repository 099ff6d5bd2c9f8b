package observe

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/zkread"
)

const (
	minISRSource = "min.insync.replicas through brokers"
	minISREvery  = time.Minute
	// maxDescribed bounds DescribeConfigs, which costs a ZooKeeper-mode broker one ZooKeeper request for each topic.
	maxDescribed = 100
)

type minISRs = map[string]kafkaread.TopicMinISR

// topicConfigs has the stored overrides of each topic for which they are known.
type topicConfigs = map[string]map[string]string

// readMinISR refreshes min.insync.replicas beside the rounds, for the topics that this round has seen.
func (o *Observer) readMinISR(ctx context.Context, s *facts.Snapshot, r *round, want Want) {
	if !want.MinISR || ctx.Err() != nil {
		return
	}
	metadata, stored := s.Metadata, o.configStore(s)
	last, known := o.minISR.answer(minISRSource, s.Begun).Get()
	// Without a store, every topic would be described, through a ZooKeeper that has just failed a read.
	blind := stored == nil && !s.Registered.Known() && len(last) > maxDescribed
	log, _ := s.Log.Get()
	yields := want.Yield && !log.Rules() // the metadata log answers without ZooKeeper
	var first <-chan struct{}
	if !known || !want.Headless && !yields && !blind {
		first = o.minISR.refresh(ctx, o, minISRSource, minISREvery, scanLimit, func(ctx context.Context) (minISRs, error) {
			md, known := metadata.Get()
			if !known {
				return nil, errors.New(metadata.Cause())
			}
			return o.effectiveMinISR(ctx, topicNames(md), stored)
		})
	}
	o.collect(ctx, s, []read{taken(o, &o.minISR, minISRSource, first, func(_ *facts.Snapshot, f facts.Fact[minISRs]) { r.minISR = f })})
}

// configStore reads the source of truth for topic configs. It is nil if only the brokers can provide them.
func (o *Observer) configStore(s *facts.Snapshot) func(context.Context) (topicConfigs, error) {
	log, _ := s.Log.Get()
	registered, _ := s.Registered.Get()
	switch {
	case log.Rules():
		return func(context.Context) (topicConfigs, error) {
			out := make(topicConfigs, len(log.Image.Topics))
			for name := range log.Image.Topics {
				out[name] = log.Image.TopicConfigs[name]
			}
			return out, nil
		}
	case len(registered) > 0: // these brokers would answer from ZooKeeper too
		return o.sources.zk.topicConfigs
	default:
		return nil
	}
}

// effectiveMinISR takes the overrides of a large cluster from its store, and the default from a
// sample of the other topics. The brokers are queried for values that the store does not provide.
func (o *Observer) effectiveMinISR(ctx context.Context, topics []string, stored func(context.Context) (topicConfigs, error)) (minISRs, error) {
	if len(topics) <= maxDescribed || stored == nil {
		return o.sources.brokers.minISR(ctx, topics)
	}
	configs, err := stored(ctx)
	if err != nil && !errors.As(err, new(*zkread.PartialError)) {
		return nil, err
	}
	out := make(minISRs, len(topics))
	var defaulted, unclear []string
	for _, topic := range topics {
		config, known := configs[topic]
		text, overridden := config["min.insync.replicas"]
		if n, err := strconv.Atoi(strings.TrimSpace(text)); err == nil {
			out[topic] = kafkaread.TopicMinISR{Replicas: n}
		} else if known && !overridden {
			defaulted = append(defaulted, topic)
		} else {
			unclear = append(unclear, topic)
		}
	}
	sample := defaulted[:min(len(defaulted), maxDescribed)]
	described, err := o.sources.brokers.minISR(ctx, slices.Concat(sample, unclear))
	if err != nil {
		return nil, err
	}
	if n, ok := majority(sample, described); ok {
		for _, topic := range defaulted {
			out[topic] = n
		}
	}
	maps.Copy(out, described)
	return out, nil
}

// majority tolerates topics that were changed or deleted since the store was read.
func majority(topics []string, values minISRs) (value kafkaread.TopicMinISR, ok bool) {
	votes := map[kafkaread.TopicMinISR]int{}
	for _, topic := range topics {
		if n, known := values[topic]; known {
			if votes[n]++; 2*votes[n] > len(topics) {
				return n, true
			}
		}
	}
	return value, false
}
