package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
)

// absentLimit is how long brokers may not know a topic that exists: it is being
// made or deleted, and they hear of it within a second or two.
const absentLimit = 15 * time.Second

// namesRead lists the topics in ZooKeeper: a few bytes each, nothing of what they hold.
func (o *Observer) namesRead(r *round) read {
	return question(o, "names in /brokers/topics", func(_ *facts.Snapshot, f facts.Fact[[]string]) { r.names = f }, o.sources.zk.names)
}

// wholeMetadata makes what brokers say of partitions unknown unless it is about
// every topic. Brokers leave out topics that we may not describe without a word,
// and a replica of such a topic would be taken down unseen.
func (o *Observer) wholeMetadata(ctx context.Context, s *facts.Snapshot, r *round) {
	md, ok := s.Metadata.Get()
	if !ok {
		return
	}
	unknown := func(format string, args ...any) {
		s.Metadata = facts.Unknown[facts.Metadata](sanitize.Truncate(fmt.Sprintf(format, args...), maxCause), s.Metadata.Source(), s.Metadata.Begun())
	}
	exist, where := topicsThatExist(*s, r)
	names, ok := exist.Get()
	if !ok {
		unknown("cannot verify that the brokers report every topic: %s: %s", where, exist.Cause())
		return
	}
	missing := missingIn(md, names)
	if len(missing) == 0 {
		o.absent = nil
		return
	}
	md.Unreported = missing
	s.Metadata = facts.Known(md, s.Metadata.Source(), s.Metadata.Begun())
	type answer struct{ hidden, absent []string }
	var second facts.Fact[answer]
	o.collect(ctx, s, []read{question(o, "Metadata for the missing topics", func(_ *facts.Snapshot, f facts.Fact[answer]) { second = f },
		func(ctx context.Context) (answer, error) {
			hidden, absent, err := o.sources.brokers.hidden(ctx, missing)
			return answer{hidden, absent}, err
		})})
	a, ok := second.Get()
	old := o.keepAbsent(a.absent, s.Begun)
	switch {
	case !ok:
		unknown("%d topics are missing from the response for an unknown reason: %s", len(missing), second.Cause())
	case len(a.hidden) > 0:
		unknown("%s missing from the response, because migrator is not authorized to describe every topic: %s. Run %s, whose finding MIG337 has a command that keeps the access of other clients", humanize.Count(len(a.hidden), "topic is", "topics are"), humanize.List(a.hidden, 5), cmdline.For(o.m.Name, "migrator preflight").Code())
	case len(old) > 0 && logRules(s): // the probes report this fault, and it must not hold its repair
		s.Metadata = facts.Known(completedFromLog(md, s), s.Metadata.Source(), s.Metadata.Begun())
	case len(old) > 0:
		unknown("%s in %s but unknown to the brokers for more than %s: %s. The brokers' metadata is outdated, or the topic is corrupt", humanize.Count(len(old), "topic is", "topics are"), where, absentLimit, humanize.List(old, 5))
	}
}

// completedFromLog adds the partitions of the unreported topics.
func completedFromLog(md facts.Metadata, s *facts.Snapshot) facts.Metadata {
	log, _ := s.Log.Get()
	md.Partitions = slices.Concat(md.Partitions, slices.DeleteFunc(log.Partitions(), func(p facts.Partition) bool {
		_, unreported := slices.BinarySearch(md.Unreported, p.Topic)
		return !unreported
	}))
	return md
}

// topicsThatExist names them by the store that rules: ZooKeeper, and from the
// copy on the metadata log, where a topic is made and deleted first.
func topicsThatExist(s facts.Snapshot, r *round) (facts.Fact[[]string], string) {
	if l, _ := s.Log.Get(); logRules(&s) {
		names := make([]string, 0, len(l.Image.Topics))
		for name := range l.Image.Topics {
			names = append(names, name)
		}
		return facts.Known(names, s.Log.Source(), s.Log.Begun()), "the metadata log"
	}
	const where = "/brokers/topics"
	names, ok := r.names.Get()
	deleting, known := s.Deleting.Get()
	if !ok || !known {
		return r.names, where
	}
	return facts.Known(lists.Without(names, deleting), r.names.Source(), r.names.Begun()), where
}

func missingIn(md facts.Metadata, names []string) []string {
	told := make(map[string]bool, len(names))
	for _, p := range md.Partitions {
		told[p.Topic] = true
	}
	var missing []string
	for _, name := range names {
		if !told[name] {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	return missing
}

// keepAbsent notes since when each topic is absent, and returns those that are
// for too long.
func (o *Observer) keepAbsent(absent []string, now time.Time) (old []string) {
	next := make(map[string]time.Time, len(absent))
	for _, name := range absent {
		since, was := o.absent[name]
		if !was {
			since = now
		}
		next[name] = since
		if now.Sub(since) > absentLimit {
			old = append(old, name)
		}
	}
	o.absent = next
	return old
}
