package kraftlog

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Folder is the name of the metadata log's directory within a node's log directory.
const Folder = "__cluster_metadata-0"

// Position is the end of a log: the epoch of its last batch and the offset after that batch.
type Position struct {
	Epoch int32 `json:"epoch"`
	End   int64 `json:"end_offset"`
}

// Compare orders positions as a Raft election does: by epoch, then by end offset.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.Epoch, q.Epoch), cmp.Compare(p.End, q.End))
}

func (p Position) String() string { return fmt.Sprintf("epoch %d, end offset %d", p.Epoch, p.End) }

// Cut is the point at which Kafka truncates a segment on startup.
type Cut struct {
	File string `json:"file"`
	At   int64  `json:"byte"`
	Why  string `json:"why"`
}

// Stored is an on-disk metadata log as Kafka would load it on startup. It is not safe for
// concurrent use.
type Stored struct {
	Position
	Cut     *Cut
	Dropped []string // segments that Kafka would delete
	// VoterSets lists the voter sets in the newest snapshot and the log after it. It is empty for a
	// static quorum.
	VoterSets []VoterSet

	snapshotAt   Position
	snapshot     []byte
	tail         []byte // the batches after the snapshot
	marks        []mark // one per batch, in order
	oldestMillis int64  // timestamp of the first batch, or else of the snapshot
	fromStart    bool   // the log still has the batch at offset 0

	snapshotRecords int64
	replayed        *replayResult
}

// mark identifies a batch when two logs are compared.
type mark struct {
	Position
	crc uint32
}

const (
	chunkBytes = 8 << 20
	// Kafka limits batches to 8 MiB. A much larger length indicates corruption and must not cause
	// the entire file to be buffered.
	maxBatchBytes = 64 << 20
)

var (
	segmentPattern  = regexp.MustCompile(`^00\d{18}\.log$`)
	snapshotPattern = regexp.MustCompile(`^(\d{20})-(\d{10})\.checkpoint$`)
)

// SegmentName returns the file name of the segment with the given base offset.
func SegmentName(base int64) string { return fmt.Sprintf("%020d.log", base) }

func snapshotName(at Position) string { return fmt.Sprintf("%020d-%010d.checkpoint", at.End, at.Epoch) }

// Segments returns the segment files among names, oldest first.
func Segments(names []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !segmentPattern.MatchString(name) })
}

// NewestSnapshot returns the position of the newest complete snapshot among names.
func NewestSnapshot(names []string) (at Position, found bool) {
	for _, name := range names {
		m := snapshotPattern.FindStringSubmatch(name)
		if m == nil {
			continue
		}
		end, errEnd := strconv.ParseInt(m[1], 10, 64)
		epoch, errEpoch := strconv.ParseInt(m[2], 10, 32)
		if p := (Position{int32(epoch), end}); errEnd == nil && errEpoch == nil && p.Compare(at) >= 0 {
			at, found = p, true
		}
	}
	return at, found
}

// Scan emulates Kafka's log recovery without modifying the directory. It validates every batch,
// stops at the first invalid one, and prefers a snapshot that is ahead of the log. It returns an
// error if Kafka could not use the directory.
func (d Directory) Scan() (*Stored, error) {
	s := &Stored{}
	if at, found := NewestSnapshot(d.Names); found {
		if err := s.readSnapshot(at, d); err != nil {
			return nil, fmt.Errorf("%s: %w", snapshotName(at), err)
		}
	}
	segments := Segments(d.Names)
	reader := newSegmentReader(d, segments)
	for i, name := range segments {
		if err := s.readSegment(name, reader); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if s.Cut != nil {
			s.Dropped = segments[i+1:]
			break
		}
	}
	if s.snapshotAt.Compare(s.Position) > 0 {
		s.Position, s.Dropped, s.tail, s.marks = s.snapshotAt, segments, nil, nil
		s.VoterSets = slices.DeleteFunc(s.VoterSets, func(v VoterSet) bool { return v.Offset >= s.End })
	}
	return s, nil
}

func (s *Stored) readSnapshot(at Position, d Directory) (err error) {
	s.snapshotAt, s.snapshot = at, reserve(d.Size(snapshotName(at)))
	for more := true; more; {
		if s.snapshot, more, err = d.appendChunk(s.snapshot, snapshotName(at), int64(len(s.snapshot))); err != nil {
			return err
		}
	}
	var last int16
	for b := s.snapshot; len(b) > 0; {
		batch, rest, err := nextBatch(b)
		if err != nil {
			return err
		}
		if last, err = s.readControls(batch); err != nil {
			return err
		}
		b, s.oldestMillis = rest, batch.millis
		s.snapshotRecords += int64(batch.count)
	}
	if last != controlSnapshotFooter {
		return errors.New("the snapshot has no footer")
	}
	for i := range s.VoterSets {
		s.VoterSets[i].Offset = at.End - 1 // offsets within a snapshot start at 0
	}
	return nil
}

func (s *Stored) readSegment(name string, r *segmentReader) error {
	base, _ := strconv.ParseInt(strings.TrimSuffix(name, ".log"), 10, 64) // segmentPattern guarantees digits
	if base != s.End && (base > s.snapshotAt.End || base < s.End) {
		return fmt.Errorf("the log before it ends at offset %d, and no snapshot fills the gap", s.End)
	}
	s.End = base
	var buffered []byte
	at, more := int64(0), true
	for more || len(buffered) > 0 {
		batch, rest, err := nextBatch(buffered)
		if errors.Is(err, errTorn) && more && len(buffered) < maxBatchBytes {
			if r.buffer, more, err = r.appendChunk(append(r.buffer[:0], buffered...), name, at+int64(len(buffered))); err != nil {
				return err
			}
			buffered = r.buffer
			continue
		}
		if err != nil && hasUnsupportedFormat(buffered) {
			return fmt.Errorf("byte %d: %w", at, err)
		}
		if err != nil {
			s.Cut = &Cut{File: name, At: at, Why: err.Error()}
			return nil
		}
		raw := buffered[:len(buffered)-len(rest)]
		if s.tail == nil && batch.base+int64(batch.count) > s.snapshotAt.End {
			s.tail = reserve(r.unread)
		}
		r.unread -= int64(len(raw))
		if err := s.appendBatch(batch, raw); err != nil {
			return fmt.Errorf("byte %d: %w", at, err)
		}
		at, buffered = at+int64(len(raw)), rest
	}
	return nil
}

// hasUnsupportedFormat reports whether a batch has a newer magic value and a valid checksum. Kafka
// does not truncate at such a batch.
func hasUnsupportedFormat(b []byte) bool {
	if len(b) < headerEnd || int8(b[16]) <= 2 {
		return false
	}
	_, _, err := nextBatch(slices.Concat(b[:16], []byte{2}, b[17:]))
	return err == nil
}

// appendBatch validates a batch and adds it to the log. It must copy any bytes that it retains,
// because the next read overwrites them.
func (s *Stored) appendBatch(b batch, raw []byte) error {
	// The checksum does not cover the offset and epoch, and a corrupt epoch could make this log
	// appear to be the newest.
	unannounced := len(s.marks) > 0 && b.epoch > s.Epoch && !b.control // a leader's first batch is a control batch
	if b.base != s.End || b.epoch < s.Epoch || b.count < 1 || unannounced {
		return fmt.Errorf("a batch of epoch %d at offset %d cannot follow %s", b.epoch, b.base, s.Position)
	}
	if len(s.marks) == 0 {
		s.oldestMillis, s.fromStart = b.millis, b.base == 0
	}
	s.Position = Position{b.epoch, b.base + int64(b.count)}
	s.marks = append(s.marks, mark{s.Position, binary.BigEndian.Uint32(raw[crcStart-4:])})
	if s.End <= s.snapshotAt.End {
		return nil
	}
	s.tail = append(s.tail, raw...)
	_, err := s.readControls(b)
	return err
}

// readControls records the voter sets in a control batch and returns the type of its last record.
func (s *Stored) readControls(b batch) (last int16, err error) {
	if !b.control {
		return 0, nil
	}
	entries, err := b.entries()
	if err != nil {
		return 0, err
	}
	for _, e := range entries {
		if last, err = e.controlType(); err != nil {
			return 0, err
		}
		if last != controlVoters {
			continue
		}
		voters, err := decodeVoters(e)
		if err != nil {
			return 0, err
		}
		s.VoterSets = append(s.VoterSets, VoterSet{e.offset, voters})
	}
	return last, nil
}

// Voters returns the effective voters at the end of the log, or nil for a static quorum.
func (s *Stored) Voters() []Voter {
	if len(s.VoterSets) == 0 {
		return nil
	}
	return s.VoterSets[len(s.VoterSets)-1].Voters
}

// File is a file in the metadata log's directory.
type File struct {
	Name string
	Data []byte
}

// Files returns the minimal set of files that contains the same history. If they are written in
// order, Kafka can open the log after each one.
func (s *Stored) Files() []File {
	var files []File
	if s.snapshot != nil {
		files = append(files, File{snapshotName(s.snapshotAt), s.snapshot})
	}
	return append(files, File{SegmentName(s.snapshotAt.End), s.tail})
}
