package kraftlog

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/sanitize"
)

// Relation is how a log stands to another.
type Relation string

// Relations.
const (
	Equal  Relation = "equal"
	Behind Relation = "behind" // the other holds all of it, and more
	Forked Relation = "forked" // it holds records that the other does not
	// Conflict is other bytes at the same offset in the same epoch: two leaders wrote them, or a disk lies.
	Conflict Relation = "conflict"
	// Apart: the other has replaced by a snapshot the part where they could be compared.
	Apart Relation = "apart"
)

// CompareLogs compares the log with another, and tells the offset before which they agree.
func (s *Stored) CompareLogs(other *Stored) (Relation, int64) {
	if s.Replaces(other) || other.Replaces(s) { // their epochs have nothing to do with each other
		return Forked, 0
	}
	if at, found := s.conflict(other); found {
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

// Contains says that the log goes through a position, as far as it keeps that part of its history.
func (s *Stored) Contains(p Position) bool {
	if end, kept := s.epochEnds()[p.Epoch]; kept {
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

// conflict finds the first batch whose last record the other log has in another batch of the same epoch.
func (s *Stored) conflict(other *Stored) (int64, bool) {
	for _, m := range s.marks {
		i, exact := other.markAt(m.End)
		if i < len(other.marks) && (exact || i > 0) && other.marks[i].Epoch == m.Epoch && other.marks[i] != m {
			return m.End - 1, true
		}
	}
	return 0, false
}

// Replaces says that the log was begun from nothing when the other existed already, and has none
// of its topics: the work of empty controllers that elected each other. A wrong clock alone does not say so.
func (s *Stored) Replaces(other *Stored) bool {
	if !s.fromStart || s.oldest <= other.oldest {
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

// Overlaps says that both logs have one and the same batch.
func (s *Stored) Overlaps(other *Stored) bool {
	return slices.ContainsFunc(s.marks, func(m mark) bool {
		i, exact := other.markAt(m.End)
		return exact && other.marks[i] == m
	})
}

func (s *Stored) markAt(end int64) (i int, exact bool) {
	return slices.BinarySearchFunc(s.marks, end, func(m mark, end int64) int { return cmp.Compare(m.End, end) })
}

// Beyond names what was done in this log after it parted from the other, and is not so
// there. Where a snapshot hides the parting, exact is false: then the list is every
// difference, also what was done only in the other.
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
	changes = differences(theirs, ours)
	if relation == Forked && shared == other.End { // the other has done nothing of its own
		return changes, true, nil
	}
	for _, log := range []*Stored{s, other} {
		if relation != Forked || log.snapshotAt.End > shared {
			continue
		}
		parted, err := log.contentBefore(shared)
		done := differences(parted, ours)
		return slices.DeleteFunc(changes, func(c string) bool { _, found := slices.BinarySearch(done, c); return !found }), true, err
	}
	return changes, false, nil
}

// differences names, sorted, what somebody would have to do to one image to get the other.
// Leaders and replicas in sync are left out: Kafka sets them by itself.
func differences(before, after content) []string {
	from, to := before.image, after.image
	out := slices.Concat(topicDifferences(from, to), settingDifferences(from, to))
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

func topicDifferences(from, to Image) []string {
	var out []string
	for name, topic := range to.Topics {
		was := from.Topics[name]
		if was.ID != topic.ID || len(was.Partitions) != len(topic.Partitions) {
			out = append(out, fmt.Sprintf("topic %s (partitions: %d, replicas: %d)", name, len(topic.Partitions), len(topic.Partitions[0].Replicas)))
			continue
		}
		for number, p := range topic.Partitions {
			if !slices.Equal(was.Partitions[number].Replicas, p.Replicas) {
				out = append(out, fmt.Sprintf("partition %s-%d on brokers %v", name, number, p.Replicas))
			}
		}
	}
	for name := range from.Topics {
		if _, stays := to.Topics[name]; !stays {
			out = append(out, "topic "+name+" deleted")
		}
	}
	return out
}

func settingDifferences(from, to Image) []string {
	var out []string
	before, after := from.Settings(), to.Settings()
	for of, settings := range after {
		for key, value := range settings {
			if was, set := before[of][key]; !set || was != value {
				out = append(out, fmt.Sprintf("%s %s: %s=%s", of.Kind, of.Name, key, Conceal(key, value)))
			}
		}
	}
	for of, settings := range before {
		if _, stays := to.Topics[of.Name]; of.Kind == TopicConfig && !stays {
			continue
		}
		for key := range settings {
			if _, set := after[of][key]; !set {
				out = append(out, fmt.Sprintf("%s %s: %s removed", of.Kind, of.Name, key))
			}
		}
	}
	return out
}
