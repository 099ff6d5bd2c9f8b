package kraftlog

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/sanitize"
)

// Relation describes how one metadata log relates to another.
type Relation string

// Relations between two logs.
const (
	Equal  Relation = "equal"
	Behind Relation = "behind" // the log is a proper prefix of the other
	Forked Relation = "forked" // the log has records that the other lacks
	// Conflict means different bytes at the same offset in the same epoch: either two leaders wrote
	// them, or a disk is corrupt.
	Conflict Relation = "conflict"
	// Apart means that a snapshot has replaced the range in which the logs could be compared.
	Apart Relation = "apart"
)

// CompareLogs returns the log's relation to other, and the offset before which they agree.
func (s *Stored) CompareLogs(other *Stored) (Relation, int64) {
	if s.Replaces(other) || other.Replaces(s) { // their epochs are unrelated
		return Forked, 0
	}
	if at, found := s.findConflict(other); found {
		return Conflict, at
	}
	// One leader writes each epoch, so two logs agree up to where their last common epoch ends in either.
	var shared int64
	theirs := other.epochEnds()
	for epoch, end := range s.epochEnds() {
		shared = max(shared, min(end, theirs[epoch]))
	}
	switch {
	case s.Position == other.Position:
		return Equal, s.End
	case shared == s.End:
		return Behind, shared
	case shared == 0 && max(s.snapshotAt.End, other.snapshotAt.End) > 0:
		return Apart, 0
	}
	return Forked, shared
}

// Contains reports whether the log's history includes a position, as far as the retained part of
// the log shows.
func (s *Stored) Contains(p Position) bool {
	if end, retained := s.epochEnds()[p.Epoch]; retained {
		return end >= p.End
	}
	return s.snapshotAt.End >= p.End && s.snapshotAt.Epoch > p.Epoch && (len(s.marks) == 0 || s.marks[0].End > p.End)
}

func (s *Stored) epochEnds() map[int32]int64 {
	ends := map[int32]int64{s.snapshotAt.Epoch: s.snapshotAt.End}
	for _, m := range s.marks {
		ends[m.Epoch] = max(ends[m.Epoch], m.End)
	}
	return ends
}

// findConflict returns the last offset of the first batch for which the other log has a different
// batch in the same epoch.
func (s *Stored) findConflict(other *Stored) (int64, bool) {
	for _, m := range s.marks {
		i, exact := other.markAt(m.End)
		if i < len(other.marks) && (exact || i > 0) && other.marks[i].Epoch == m.Epoch && other.marks[i] != m {
			return m.End - 1, true
		}
	}
	return 0, false
}

// Replaces reports whether the log started from empty after the other log was created, and has none
// of its topics. This happens when empty controllers elect a leader among themselves. The topic
// check prevents a false positive from clock skew alone.
func (s *Stored) Replaces(other *Stored) bool {
	if !s.fromStart || s.oldestMillis <= other.oldestMillis {
		return false
	}
	ours, errOurs := s.ImageWithoutACLs()
	theirs, errTheirs := other.ImageWithoutACLs()
	for name, topic := range theirs.Topics {
		if ours.Topics[name].ID == topic.ID {
			return false
		}
	}
	return errOurs == nil && errTheirs == nil && len(theirs.Topics) > 0
}

// Overlaps reports whether the logs have an identical batch.
func (s *Stored) Overlaps(other *Stored) bool {
	return slices.ContainsFunc(s.marks, func(m mark) bool {
		i, exact := other.markAt(m.End)
		return exact && other.marks[i] == m
	})
}

func (s *Stored) markAt(end int64) (i int, exact bool) {
	return slices.BinarySearchFunc(s.marks, end, func(m mark, end int64) int { return cmp.Compare(m.End, end) })
}

// Beyond lists the changes that were made in this log after the logs diverged and that the other
// log lacks. If a snapshot hides the divergence point, exact is false and the list contains every
// difference, including changes made only in the other log.
func (s *Stored) Beyond(other *Stored) (changes []string, exact bool, err error) {
	relation, shared := s.CompareLogs(other)
	if relation == Equal || relation == Behind {
		return nil, true, nil
	}
	ours, errOurs := s.contentBefore(s.End)
	theirs, errTheirs := other.contentBefore(other.End)
	if err := cmp.Or(errOurs, errTheirs); err != nil {
		return nil, false, err
	}
	changes = diffContent(theirs, ours)
	if relation == Forked && shared == other.End { // the other log is a prefix of this one
		return changes, true, nil
	}
	for _, log := range []*Stored{s, other} {
		if relation != Forked || log.snapshotAt.End > shared {
			continue
		}
		atFork, err := log.contentBefore(shared)
		sinceFork := diffContent(atFork, ours)
		return slices.DeleteFunc(changes, func(c string) bool { _, found := slices.BinarySearch(sinceFork, c); return !found }), true, err
	}
	return changes, false, nil
}

// diffContent returns the sorted list of changes that turn before into after. It omits leaders and
// ISRs, which Kafka manages automatically.
func diffContent(before, after content) []string {
	from, to := before.image, after.image
	out := slices.Concat(diffTopics(from, to), diffConfigs(from, to))
	out = appendACLDifferences(out, before.acls, after.acls)
	for name, level := range to.Features {
		if from.Features[name] != level {
			out = append(out, fmt.Sprintf("feature %s at level %d", name, level))
		}
	}
	for _, f := range to.Foreign {
		if !slices.Contains(from.Foreign, f) {
			out = append(out, fmt.Sprintf("config of %s %s", f.Type, f.Name))
		}
	}
	for i := range out {
		out[i] = sanitize.Truncate(out[i], 600)
	}
	slices.Sort(out)
	return out
}

func diffTopics(from, to Image) []string {
	var out []string
	for name, topic := range to.Topics {
		previous := from.Topics[name]
		if previous.ID != topic.ID || len(previous.Partitions) != len(topic.Partitions) {
			out = append(out, fmt.Sprintf("topic %s (partitions: %d, replicas: %d)", name, len(topic.Partitions), len(topic.Partitions[0].Replicas)))
			continue
		}
		for number, p := range topic.Partitions {
			if !slices.Equal(previous.Partitions[number].Replicas, p.Replicas) {
				out = append(out, fmt.Sprintf("partition %s-%d on brokers %v", name, number, p.Replicas))
			}
		}
	}
	for name := range from.Topics {
		if _, exists := to.Topics[name]; !exists {
			out = append(out, "topic "+name+" deleted")
		}
	}
	return out
}

func diffConfigs(from, to Image) []string {
	var out []string
	before, after := from.Settings(), to.Settings()
	for entity, settings := range after {
		for key, value := range settings {
			if previous, set := before[entity][key]; !set || previous != value {
				out = append(out, fmt.Sprintf("%s %s: %s=%s", entity.Kind, entity.Name, key, Conceal(key, value)))
			}
		}
	}
	for entity, settings := range before {
		if _, exists := to.Topics[entity.Name]; entity.Kind == TopicConfig && !exists {
			continue
		}
		for key := range settings {
			if _, set := after[entity][key]; !set {
				out = append(out, fmt.Sprintf("%s %s: %s removed", entity.Kind, entity.Name, key))
			}
		}
	}
	return out
}
