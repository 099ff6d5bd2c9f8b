package kraftlog

import "slices"

// Subject is the target of a metadata record: an entity's configs, a partition, or an entire topic.
type Subject struct {
	Entity
	Partition int32 // only of the kind onePartition
}

const (
	wholeTopic   Kind = "topic"
	onePartition Kind = "partition"
)

// TopicSubject is the creation or deletion of a topic, or a new partition of it.
func TopicSubject(name string) Subject { return Subject{Entity: Entity{wholeTopic, name}} }

// PartitionSubject is a change of one partition's replicas, ISR or leader.
func PartitionSubject(topic string, number int32) Subject {
	return Subject{Entity{onePartition, topic}, number}
}

// Change is one metadata record that dual write must copy to ZooKeeper.
type Change struct {
	Offset  int64
	Subject Subject
}

// Changes are the newest changes of a log, oldest first. The zero value knows none.
type Changes struct {
	Tracked bool
	After   int64 // the list has every change after this offset
	List    []Change
}

// maxChanges is several times what the failure of a large broker causes.
const maxChanges = 100_000

// With appends a change. Earlier copies stay valid, because they end before it.
func (c Changes) With(offset int64, subject Subject) Changes {
	if !c.Tracked {
		return c
	}
	if len(c.List) >= maxChanges {
		c.After, c.List = c.List[maxChanges/2-1].Offset, slices.Clone(c.List[maxChanges/2:])
	}
	c.List = append(c.List, Change{offset, subject})
	return c
}

// Since returns the offset of each subject's first change after an offset. It returns nil if
// the list does not reach back that far.
func (c Changes) Since(offset int64) map[Subject]int64 {
	if !c.Tracked || offset < c.After {
		return nil
	}
	out := map[Subject]int64{}
	for _, change := range slices.Backward(c.List) {
		if change.Offset <= offset {
			break
		}
		out[change.Subject] = change.Offset
	}
	return out
}

// TrackChanges makes the images of a new Fold list their newest changes.
func (f *Fold) TrackChanges() *Fold {
	f.state.changes = Changes{Tracked: true, After: -1}
	return f
}

// changed notes a subject of the record that is being applied.
func (s *state) changed(subject Subject) { s.changes = s.changes.With(s.lastChange, subject) }
