package configdef

import (
	"slices"
	"strings"
)

// TopicDefaults returns the broker configs that are the default of a topic config, sorted.
func TopicDefaults() []string { return slices.Clone(topicDefaults) }

// IsTopicDefault reports whether a broker config is the default of a topic config.
func IsTopicDefault(key string) bool { return slices.Contains(topicDefaults, key) }

// topicDefaults is the output of testdata/Synonyms.java on Kafka 3.9.2. A test against real Kafka verifies it.
var topicDefaults = strings.Fields(`
compression.gzip.level
compression.lz4.level
compression.type
compression.zstd.level
log.cleaner.delete.retention.ms
log.cleaner.max.compaction.lag.ms
log.cleaner.min.cleanable.ratio
log.cleaner.min.compaction.lag.ms
log.cleanup.policy
log.flush.interval.messages
log.flush.interval.ms
log.flush.scheduler.interval.ms
log.index.interval.bytes
log.index.size.max.bytes
log.local.retention.bytes
log.local.retention.ms
log.message.downconversion.enable
log.message.format.version
log.message.timestamp.after.max.ms
log.message.timestamp.before.max.ms
log.message.timestamp.difference.max.ms
log.message.timestamp.type
log.preallocate
log.retention.bytes
log.retention.hours
log.retention.minutes
log.retention.ms
log.roll.hours
log.roll.jitter.hours
log.roll.jitter.ms
log.roll.ms
log.segment.bytes
log.segment.delete.delay.ms
message.max.bytes
min.insync.replicas
unclean.leader.election.enable
`)
