package observe

import (
	"cmp"
	"context"
	"maps"
	"sync"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
)

// rereadEvery is the time within which each znode is read again, in case ZooKeeper has not reported a change.
const rereadEvery = 10 * time.Minute

// scanner reads Kafka's metadata in ZooKeeper. After a complete scan, it reads only what has changed.
type scanner struct {
	r    *zkread.Reader
	mu   sync.Mutex // held for a scan
	last scanned
}

// scanned is the result of a scan. Its maps are shared with the facts, and never change.
type scanned struct {
	begun, completeAt time.Time
	topics            map[string]facts.ZKTopic
	topicConfigs      topicConfigs
	others            kraftlog.Settings // nil if they could not be read
	clientQuotas      map[kraftlog.Entity]string
}

func (s *scanner) scan(ctx context.Context, complete bool) (facts.ZKTopics, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	next, last := scanned{begun: time.Now()}, s.last
	s.last = scanned{} // a failed scan has consumed the changes

	// The changes are taken after the offset, so that the scan has every write up to it.
	reached, unread := s.r.Migration(ctx)
	changes, unknown := s.r.Changes(ctx)
	if complete || unknown != nil {
		last = scanned{}
	}
	next.completeAt = cmp.Or(last.completeAt, next.begun)
	stale := func(topic string) bool {
		return changes.Topics[topic] || isDue(topic, rereadEvery, last.begun, next.begun)
	}

	names, err := s.r.TopicNames(ctx)
	if err == nil {
		next.topics, err = updated(last.topics, names, stale, func(names []string) (map[string]facts.ZKTopic, error) {
			return scanTopics(ctx, s.r, names)
		})
	}
	if err != nil {
		return facts.ZKTopics{}, err
	}
	out := facts.ZKTopics{Topics: next.topics, FollowedSince: last.completeAt}
	if unread == nil { // without the offset, no difference is excused
		out.Offset = migrationFact(reached).Offset
		out.BeforeMigration = reached.Present && !reached.Null && out.Offset == nil
	}

	begun := time.Now()
	if next.topicConfigs, err = s.readTopicConfigs(ctx, last.topicConfigs, stale); err == nil {
		next.others, next.clientQuotas = last.others, last.clientQuotas
		if last.others == nil || changes.Settings || isDue("", rereadEvery, last.begun, next.begun) {
			next.others, next.clientQuotas, err = scanSettings(ctx, s.r)
		}
	}
	out.Settings, out.ClientQuotas = Fact(next.settings(), "scan of /config and /kafka-acl", begun, err), next.clientQuotas
	out.ProducerIDs, out.Tokens = scanProducerIDs(ctx, s.r), scanTokens(ctx, s.r)
	s.last = next
	return out, nil
}

func (s *scanner) readTopicConfigs(ctx context.Context, last topicConfigs, stale func(string) bool) (topicConfigs, error) {
	names, err := s.r.Entities(ctx, zkread.TopicConfigs)
	if err != nil {
		return nil, err
	}
	return updated(last, names, stale, func(names []string) (topicConfigs, error) { return s.r.ConfigsOf(ctx, zkread.TopicConfigs, names) })
}

func (s scanned) settings() kraftlog.Settings {
	out := make(kraftlog.Settings, len(s.others)+len(s.topicConfigs))
	maps.Copy(out, s.others)
	for topic, config := range s.topicConfigs {
		if len(config) > 0 {
			out[kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: topic}] = config
		}
	}
	return out
}

// updated returns the values of the names, and reads those that are new or stale.
func updated[V any](last map[string]V, names []string, stale func(string) bool,
	read func([]string) (map[string]V, error)) (map[string]V, error) {
	out, wanted := make(map[string]V, len(names)), []string{}
	for _, name := range names {
		if value, known := last[name]; known && !stale(name) {
			out[name] = value
		} else {
			wanted = append(wanted, name)
		}
	}
	found, err := read(wanted)
	if err != nil {
		return nil, err
	}
	maps.Copy(out, found)
	return out, nil
}
