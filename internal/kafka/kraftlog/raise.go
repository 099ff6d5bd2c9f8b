package kraftlog

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"

	"migrator/internal/kafka/cluster"
)

// Lost controllers may have assigned leader epochs and producer IDs that no surviving log contains.
// A recovery skips far past them, because Kafka distinguishes two histories of a partition by their
// leader epochs alone.
const (
	LeaderEpochMargin = 1_000_000
	ProducerIDMargin  = 1_000_000_000
)

const (
	typeProducerIDs = 15
	typeClearELR    = 28
	// recordsPerBatch keeps a batch far below Kafka's limit of 8 MiB.
	recordsPerBatch = 1000
)

// partitionRecord is every field of a PartitionRecord. Replaying one replaces the whole
// partition, and it is the only record that can raise a leader epoch by more than one.
type partitionRecord struct {
	Partition
	recoveryState     int8
	directories       [][16]byte
	elr, lastKnownELR []int32
}

// partitionTable is the complete partition state of a log, which an Image does not keep.
type partitionTable struct {
	topics         map[[16]byte]map[int32]*partitionRecord
	ids            map[string][16]byte
	nextProducerID int64
}

// CanRaiseEpochs returns the error that RaiseEpochs would fail with, or nil.
func (s *Stored) CanRaiseEpochs() error {
	_, err := s.raisingRecords()
	return err
}

// RaiseEpochs returns the control batch that begins a new epoch after this log, followed
// by batches that raise the leader epoch of every partition and the next producer ID by
// their margins and change nothing else.
func (s *Stored) RaiseEpochs(control []byte, now time.Time) ([]byte, error) {
	first, _, err := nextBatch(control)
	if err != nil {
		return nil, err
	}
	records, err := s.raisingRecords()
	if err != nil {
		return nil, err
	}
	out, offset, epoch := slices.Clone(control), first.base+int64(first.count), first.epoch
	for some := range slices.Chunk(records, recordsPerBatch) {
		out = append(out, encodeBatch(offset, epoch, now, 0, some)...)
		offset += int64(len(some))
	}
	return out, nil
}

func (s *Stored) raisingRecords() ([]entry, error) {
	image, err := s.ImageWithoutACLs()
	switch {
	case err != nil:
		return nil, err
	case image.State == cluster.StatePreMigration:
		return nil, errors.New("ZooKeeper still holds the partitions")
	case image.Offset != s.End-1:
		return nil, errors.New("the log ends inside a metadata transaction")
	}
	table, err := s.partitionTable()
	if err != nil {
		return nil, err
	}
	// After a revert, ZooKeeper's znode versions are the partition epochs again, and
	// brokers ignore lower ones than they have seen.
	partitionEpochStep := int32(1000)
	if image.State == cluster.StateMigration {
		partitionEpochStep = 1
	}
	next := kbin.AppendInt64(kbin.AppendInt64(kbin.AppendInt32([]byte{1, typeProducerIDs, 0}, -1), -1), table.nextProducerID+ProducerIDMargin)
	records := []entry{{value: append(next, 0)}}
	for _, id := range slices.SortedFunc(maps.Keys(table.topics), func(a, b [16]byte) int { return bytes.Compare(a[:], b[:]) }) {
		for _, number := range slices.Sorted(maps.Keys(table.topics[id])) {
			p := *table.topics[id][number]
			if p.LeaderEpoch > math.MaxInt32-2*LeaderEpochMargin {
				return nil, fmt.Errorf("partition %d of topic ID %s has the leader epoch %d, which leaves no room", number, uuidText(id), p.LeaderEpoch)
			}
			p.LeaderEpoch += LeaderEpochMargin
			p.PartitionEpoch += partitionEpochStep
			value, err := p.encode(id, number)
			if err != nil {
				return nil, err
			}
			records = append(records, entry{value: value})
		}
	}
	return records, nil
}

// encode uses the lowest record version that holds the content, which every metadata
// version that produced this content can read.
func (p partitionRecord) encode(topic [16]byte, number int32) ([]byte, error) {
	var version byte
	placed := slices.ContainsFunc(p.directories, func(id [16]byte) bool { return id != [16]byte{} })
	switch {
	case placed && len(p.directories) != len(p.Replicas):
		return nil, fmt.Errorf("partition %d of topic ID %s has %d directories for %d replicas", number, uuidText(topic), len(p.directories), len(p.Replicas))
	case len(p.elr)+len(p.lastKnownELR) > 0:
		version = 2
	case placed:
		version = 1
	}
	b := kbin.AppendUuid(kbin.AppendInt32([]byte{1, typePartition, version}, number), topic)
	for _, ids := range [][]int32{p.Replicas, p.ISR, p.Move.Get().Removing, p.Move.Get().Adding} {
		b = appendInt32s(b, ids)
	}
	leader := int32(-1)
	if p.HasLeader {
		leader = p.Leader
	}
	b = kbin.AppendInt32(kbin.AppendInt32(kbin.AppendInt32(b, leader), p.LeaderEpoch), p.PartitionEpoch)
	if version >= 1 {
		if !placed {
			p.directories = make([][16]byte, len(p.Replicas)) // zero is Kafka's "migrating"
		}
		b = kbin.AppendCompactArrayLen(b, len(p.directories))
		for _, id := range p.directories {
			b = kbin.AppendUuid(b, id)
		}
	}
	tags := [][]byte{{byte(p.recoveryState)}}
	if version == 2 {
		tags = append(tags, appendInt32s(nil, p.elr), appendInt32s(nil, p.lastKnownELR))
	}
	b = kbin.AppendUvarint(b, uint32(len(tags)))
	for tag, value := range tags {
		b = append(kbin.AppendUvarint(kbin.AppendUvarint(b, uint32(tag)), uint32(len(value))), value...)
	}
	return b, nil
}

func appendInt32s(b []byte, values []int32) []byte {
	b = kbin.AppendCompactArrayLen(b, len(values))
	for _, v := range values {
		b = kbin.AppendInt32(b, v)
	}
	return b
}

// partitionTable replays the log. The fold has accepted the same records, so only what
// it does not read is checked here.
func (s *Stored) partitionTable() (*partitionTable, error) {
	t := &partitionTable{topics: map[[16]byte]map[int32]*partitionRecord{}, ids: map[string][16]byte{}}
	return t, s.eachDecidedRecord(t.apply)
}

// eachDecidedRecord visits the records of the snapshot and the log, without those of
// aborted or open transactions.
func (s *Stored) eachDecidedRecord(visit func(record) error) error {
	var held []record
	open := false
	take := func(e entry) error {
		rec, err := decodeFrame(e)
		if err != nil {
			return err
		}
		switch rec.kind {
		case typeBeginTransaction, typeAbortTransaction:
			open, held = rec.kind == typeBeginTransaction, nil
			return nil
		case typeEndTransaction:
			open = false
		default:
			held = append(held, rec)
		}
		for ; !open && len(held) > 0 && err == nil; held = held[1:] {
			err = visit(held[0])
		}
		return err
	}
	for _, part := range []struct {
		batches []byte
		from    int64 // the first batch of the tail may begin inside the snapshot
	}{{s.snapshot, 0}, {s.tail, s.snapshotAt.End}} {
		for b := part.batches; len(b) > 0; {
			batch, rest, err := nextBatch(b)
			if err != nil {
				return err
			}
			entries, err := batch.entries()
			for i := 0; i < len(entries) && err == nil; i++ {
				if !batch.control && entries[i].offset >= part.from {
					err = take(entries[i])
				}
			}
			if b = rest; err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *partitionTable) apply(rec record) error {
	f := rec.fields()
	// A tagged field that is not known here would be lost by writing the record again.
	unknownTag := false
	var tagged func(tag uint32, value *fields)
	switch rec.kind {
	case typeTopic:
		name, id := f.CompactString(), f.Uuid()
		t.ids[name], t.topics[id] = id, map[int32]*partitionRecord{}
	case typeRemoveTopic:
		delete(t.topics, f.Uuid())
	case typeProducerIDs:
		f.Int32()
		f.Int64()
		t.nextProducerID = max(t.nextProducerID, f.Int64())
	case typeClearELR:
		t.clearELR(f.CompactString())
	case typePartition:
		number, id := f.Int32(), f.Uuid()
		p := &partitionRecord{Partition: f.partition()}
		if rec.version >= 1 {
			p.directories = f.uuids()
		}
		tagged = func(tag uint32, value *fields) { unknownTag = !p.take(tag, value) || unknownTag }
		if t.topics[id] == nil {
			return rec.cutOff()
		}
		t.topics[id][number] = p
	case typePartitionChange:
		number, id := f.Int32(), f.Uuid()
		p, change := t.topics[id][number], partitionChange{leader: leaderNoChange}
		if p == nil {
			return rec.cutOff()
		}
		tagged = func(tag uint32, value *fields) { unknownTag = !p.takeChange(&change, tag, value) || unknownTag }
		defer func() { p.Partition = change.merge(p.Partition) }()
	default:
		return nil
	}
	if !f.end(tagged) || unknownTag {
		return fmt.Errorf("record at offset %d: %s has fields that this release does not know", rec.offset, typeName(rec.kind))
	}
	return nil
}

// take reads a tagged field of a PartitionRecord, and reports whether the tag is known.
func (p *partitionRecord) take(tag uint32, value *fields) bool {
	switch tag {
	case 0:
		p.recoveryState = value.Int8()
	case 1:
		p.elr = value.nullableInt32s()
	case 2:
		p.lastKnownELR = value.nullableInt32s()
	}
	return tag <= 2
}

// takeChange does the same for a PartitionChangeRecord, which omits what does not change.
func (p *partitionRecord) takeChange(change *partitionChange, tag uint32, value *fields) bool {
	switch tag {
	case 5:
		p.recoveryState = value.Int8()
	case 6:
		p.elr = value.int32s()
	case 7:
		p.lastKnownELR = value.int32s()
	case 8:
		p.directories = value.uuids()
	default:
		change.take(tag, value)
	}
	return tag <= 8
}

// clearELR applies to every topic if the name is empty.
func (t *partitionTable) clearELR(topic string) {
	for id, partitions := range t.topics {
		if topic != "" && t.ids[topic] != id {
			continue
		}
		for _, p := range partitions {
			if len(p.elr)+len(p.lastKnownELR) > 0 {
				p.elr, p.lastKnownELR = nil, nil
				p.PartitionEpoch++
			}
		}
	}
}

func (f *fields) uuids() [][16]byte {
	out := make([][16]byte, f.length(16))
	for i := range out {
		out[i] = f.Uuid()
	}
	return out
}

// Electable returns a function that reports whether a broker is in the ISR of a partition, or among
// the replicas that Kafka may elect without data loss (KIP-966).
func (s *Stored) Electable(broker int32) (func(topic string, partition int32) bool, error) {
	table, err := s.partitionTable()
	return func(topic string, partition int32) bool {
		p := table.topics[table.ids[topic]][partition]
		return p != nil && slices.Contains(slices.Concat(p.ISR, p.elr, p.lastKnownELR), broker)
	}, err
}
