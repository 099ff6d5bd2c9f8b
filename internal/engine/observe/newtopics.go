package observe

import (
	"context"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/kafka/facts"
)

// maxNewTopics are asked for within a round. More are left to a full read beside the rounds.
const maxNewTopics = 200

// newTopics completes a full read of min.insync.replicas with the topics created since.
type newTopics struct {
	of      time.Time // when the full read began
	minISR  minISRs
	unknown map[string]attempts // topics that are still missing
}

// learnTopics reads min.insync.replicas of new topics in the round that first sees them.
// Otherwise a cluster that keeps creating topics would never have all of them known.
func (o *Observer) learnTopics(ctx context.Context, s *facts.Snapshot, read facts.Fact[minISRs]) {
	known, ok := read.Get()
	if !ok {
		s.MinISR = facts.Unknown[map[string]int](read.Cause(), read.Source(), read.Begun())
		return
	}
	if o.newTopics.of.Equal(read.Begun()) {
		known = o.newTopics.minISR
	}
	missing, unknown := o.newTopics.due(topicsNotIn(known, s), o.deps.Now())
	if len(missing) > 0 {
		if found, ok := o.minISROf(ctx, missing); ok {
			known = maps.Clone(known) // earlier snapshots share it
			maps.Copy(known, found)
		} else {
			o.minISR.hurry(o.deps.Now())
		}
	}
	o.newTopics = newTopics{read.Begun(), known, unknown}
	replicas, fromFile := make(map[string]int, len(known)), make(map[string]bool, len(known))
	for topic, value := range known {
		replicas[topic], fromFile[topic] = value.Replicas, value.FromFile
	}
	s.MinISR, s.MinISRFromFile = facts.Known(replicas, read.Source(), read.Begun()), fromFile
}

type attempts struct{ first, last time.Time }

// due asks for a topic less often the longer the brokers have not known it.
func (n newTopics) due(missing []string, now time.Time) (due []string, unknown map[string]attempts) {
	unknown = make(map[string]attempts, len(missing))
	for _, topic := range missing {
		a, asked := n.unknown[topic]
		if !asked {
			a = attempts{now, now}
		}
		if now.Sub(a.last) >= min(a.last.Sub(a.first), retryEvery) {
			due, a.last = append(due, topic), now
		}
		unknown[topic] = a
	}
	return due, unknown
}

func (o *Observer) minISROf(ctx context.Context, topics []string) (minISRs, bool) {
	if len(topics) > maxNewTopics {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second) // the rest of the round is getting older
	defer cancel()
	found, err := o.sources.brokers.minISR(ctx, topics)
	// A broker hears of a topic a moment after the metadata log has it.
	if err == nil && len(found) < len(topics) && sleep.For(ctx, 100*time.Millisecond) == nil {
		if again, err := o.sources.brokers.minISR(ctx, topics); err == nil {
			found = again
		}
	}
	return found, err == nil
}

// topicsNotIn looks at both sources of partitions, because gates use either.
func topicsNotIn(known minISRs, s *facts.Snapshot) []string {
	missing := map[string]bool{}
	check := func(topic string) {
		if _, has := known[topic]; !has {
			missing[topic] = true
		}
	}
	md, _ := s.Metadata.Get()
	for i := range md.Partitions {
		check(md.Partitions[i].Topic)
	}
	log, _ := s.Log.Get()
	for topic := range log.Image.Topics {
		check(topic)
	}
	return slices.Sorted(maps.Keys(missing))
}
