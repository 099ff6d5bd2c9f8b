package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"migrator/internal/kafka/facts"
)

// topicKey includes the ID, because a deleted topic's name can be used again.
type topicKey struct{ name, id string }

// maxWitnesses bounds the brokers that are asked about a topic in one round.
const maxWitnesses = 3

// dropDeletedTopics removes the topics that remain only in a broker's metadata cache. A
// ZooKeeper-mode broker that misses a deletion reports the topic's last ISRs until it
// restarts, and the gates would wait for them forever.
func (o *Observer) dropDeletedTopics(ctx context.Context, s *facts.Snapshot, r *round) {
	md, reported := s.Metadata.Get()
	names, listed := r.names.Get()
	holder, held := s.Holder.Get()
	if log, _ := s.Log.Get(); !reported || !listed || !held || holder.KRaft() || log.Rules() {
		return // ZooKeeper may not be the source of truth
	}
	unlisted := unlistedTopics(md, names)
	var suspects []string
	for topic := range unlisted {
		if !o.deleted[topic] {
			suspects = append(suspects, topic.name)
		}
	}
	confirmed := o.confirmDeleted(ctx, s, md, suspects)
	maps.DeleteFunc(unlisted, func(topic topicKey, _ bool) bool { return !o.deleted[topic] && !confirmed[topic.name] })
	if o.deleted = unlisted; len(unlisted) > 0 {
		md.Partitions = slices.DeleteFunc(slices.Clone(md.Partitions), func(p facts.Partition) bool { return unlisted[topicKey{p.Topic, p.TopicID}] })
		s.Metadata = facts.Known(md, s.Metadata.Source(), s.Metadata.Begun())
	}
}

func unlistedTopics(md facts.Metadata, names []string) map[topicKey]bool {
	listed := make(map[string]bool, len(names))
	for _, name := range names {
		listed[name] = true
	}
	out := map[topicKey]bool{}
	for _, p := range md.Partitions {
		if !listed[p.Topic] {
			out[topicKey{p.Topic, p.TopicID}] = true
		}
	}
	return out
}

// confirmDeleted needs two signals, because no gate protects a topic that is dropped: a broker
// does not know it, and ZooKeeper still does not list it. The first list may predate its creation.
func (o *Observer) confirmDeleted(ctx context.Context, s *facts.Snapshot, md facts.Metadata, suspects []string) map[string]bool {
	if len(suspects) == 0 {
		return nil
	}
	again, absent := &round{}, map[string]bool{}
	note := func(_ *facts.Snapshot, f facts.Fact[[]string]) {
		names, _ := f.Get()
		for _, name := range names {
			absent[name] = true
		}
	}
	reads := []read{o.namesRead(again)}
	for _, b := range md.Brokers {
		if len(reads) <= maxWitnesses && s.API[b.ID].Known() {
			reads = append(reads, question(o, fmt.Sprintf("Metadata for deleted topics at broker %d", b.ID), note, func(ctx context.Context) ([]string, error) {
				return o.sources.brokers.absentAt(ctx, b.Host, b.Port, suspects)
			}))
		}
	}
	o.collect(ctx, s, reads)
	names, listed := again.names.Get()
	if !listed {
		return nil
	}
	for _, name := range names {
		delete(absent, name)
	}
	return absent
}
