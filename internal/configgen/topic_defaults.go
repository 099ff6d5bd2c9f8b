package configgen

import (
	"slices"

	"migrator/internal/kafka/configdef"
)

// The active controller validates a topic's configs against the topic defaults in its own file. It
// never applies dynamic configs to them (ControllerConfigurationValidator in 3.9). For the response
// to CreateTopics, it reads the cluster-wide dynamic configs first, and then its file.
const (
	reasonTopicDefault = "the controller validates a topic's configs against this default, and reports it when it creates a topic"
	sourceTopicDefault = "Kafka 3.9 ControllerConfigurationValidator"
	reasonDynamicTopic = "this is the brokers' effective dynamic config; the controller validates a topic's configs against only its file"

	quotaCallbackPrefix = "client.quota.callback."
	uncleanElectionKey  = "unclean.leader.election.enable"
)

// topicDefaultsOf returns a file's topic defaults, sorted by key.
func topicDefaultsOf(doc *Document) (out []Setting) {
	for _, key := range configdef.TopicDefaults() {
		if value, set := doc.Value(key); set {
			out = append(out, Setting{key, value})
		}
	}
	return out
}

// TopicDefaultsIn returns the topic defaults of a rendered file, sorted by key.
func TopicDefaultsIn(file []byte) ([]Setting, error) {
	doc, err := Parse(file)
	if err != nil {
		return nil, err
	}
	return topicDefaultsOf(doc), nil
}

// withTopicDefaults adds the topic defaults that no family carries, and then the dynamic ones.
func withTopicDefaults(rows []row, s Settings) []row {
	index := func(key string) int { return slices.IndexFunc(rows, func(r row) bool { return r.key == key }) }
	for _, d := range s.InterBroker.TopicDefaults {
		// A line with Kafka's own default would be no reason to restart an adopted controller.
		standard, _ := Standard(d.Key, d.Value)
		if index(d.Key) < 0 {
			rows = append(rows, row{op: opSet, key: d.Key, value: text(d.Value), reason: reasonTopicDefault, source: sourceTopicDefault,
				incidental: true, when: func(in input) bool { return (!standard || has(in, d.Key)) && !setInAnyUnit(in.extra, d.Key) }})
		}
	}
	for _, d := range s.Dynamic {
		// The controller reads unclean elections from the metadata log. A copy would keep them enabled
		// after the dynamic config is deleted.
		if !configdef.IsTopicDefault(d.Key) || d.Secret || d.Key == uncleanElectionKey {
			continue
		}
		r := row{op: opSet, key: d.Key, value: text(d.Value), reason: reasonDynamicTopic, source: d.From,
			incidental: true, when: func(in input) bool { return !setInAnyUnit(in.extra, d.Key) }}
		if i := index(d.Key); i >= 0 {
			r.incidental = rows[i].incidental
			rows[i] = r
		} else {
			rows = append(rows, r)
		}
	}
	return rows
}

// setInAnyUnit lets log.retention.hours in a node's `settings` win over the brokers' log.retention.ms.
func setInAnyUnit(extra []Setting, key string) bool {
	return slices.ContainsFunc(extra, func(e Setting) bool { return Counted(e.Key) == Counted(key) })
}
