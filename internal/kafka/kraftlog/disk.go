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

// Folder is the metadata log's own, within a node's log folder.
const Folder = "__cluster_metadata-0"

// Position is how far a log goes: the epoch of its last batch and the offset after it.
type Position struct {
	Epoch int32 `json:"epoch"`
	End   int64 `json:"end_offset"`
}

// Compare orders logs as a vote does: a later epoch beats any length.
func (p Position) Compare(q Position) int {
	return cmp.Or(cmp.Compare(p.Epoch, q.Epoch), cmp.Compare(p.End, q.End))
}

func (p Position) String() string { return fmt.Sprintf("epoch %d, end offset %d", p.Epoch, p.End) }

// Cut is where Kafka truncates a segment as it starts.
type Cut struct {
	File string `json:"file"`
	At   int64  `json:"byte"`
	Why  string `json:"why"`
}

// Stored is a metadata log on disk as Kafka would find it at its start. It is not for concurrent use.
type Stored struct {
	Position
	Cut     *Cut
	Dropped []string // segments that Kafka would delete
	// VoterSets are those of the newest snapshot and the log after it; none in a static quorum.
	VoterSets []VoterSet

	snapshotAt Position
	snapshot   []byte
	tail       []byte // the batches after the snapshot
	marks      []mark // of every batch, in order
	oldest     int64  // millis of its first batch, or else of the snapshot
	fromStart  bool   // it still has the batch at offset 0

	snapshotRecords int64
	replayed        *replayed
}

// mark stands for a batch when two logs are compared.
type mark struct {
	Position
	crc uint32
}

const (
	chunkBytes = 8 << 20
	// Kafka's batches end at 8 MiB. A length far above is damage, and no reason to hold a whole file.
	maxBatchBytes = 64 << 20
)

var (
	segmentPattern  = regexp.MustCompile(`^00\d{18}\.log$`)
	snapshotPattern = regexp.MustCompile(`^(\d{20})-(\d{10})\.checkpoint$`)
)

// SegmentName is the file of the segment that begins at an offset.
func SegmentName(base int64) string { return fmt.Sprintf("%020d.log", base) }

func snapshotName(at Position) string { return fmt.Sprintf("%020d-%010d.checkpoint", at.End, at.Epoch) }

// Segments picks the log's segments from the names in its folder, the oldest first.
func Segments(names []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !segmentPattern.MatchString(name) })
}

// NewestSnapshot is the position of the newest finished snapshot among these names.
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

// Scan does what Kafka does with a log's folder as it starts, without changing it: it checks
// every batch, ends at the first bad one, and takes a snapshot that reaches further than the
// log. A folder that Kafka could not go on with is an error.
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
		b, s.oldest = rest, batch.millis
		s.snapshotRecords += int64(batch.count)
	}
	if last != controlSnapshotFooter {
		return errors.New("the snapshot has no footer")
	}
	for i := range s.VoterSets {
		s.VoterSets[i].Offset = at.End - 1 // a snapshot counts its own records from 0
	}
	return nil
}

func (s *Stored) readSegment(name string, r *segmentReader) error {
	base, _ := strconv.ParseInt(strings.TrimSuffix(name, ".log"), 10, 64) // digits, by segmentPattern
	if base != s.End && (base > s.snapshotAt.End || base < s.End) {
		return fmt.Errorf("the log before it ends at offset %d, and no snapshot fills the gap", s.End)
	}
	s.End = base
	var held []byte
	at, more := int64(0), true
	for more || len(held) > 0 {
		batch, rest, err := nextBatch(held)
		if errors.Is(err, errTorn) && more && len(held) < maxBatchBytes {
			if r.buffer, more, err = r.appendChunk(append(r.buffer[:0], held...), name, at+int64(len(held))); err != nil {
				return err
			}
			held = r.buffer
			continue
		}
		if err != nil && hasUnsupportedFormat(held) {
			return fmt.Errorf("byte %d: %w", at, err)
		}
		if err != nil {
			s.Cut = &Cut{File: name, At: at, Why: err.Error()}
			return nil
		}
		raw := held[:len(held)-len(rest)]
		if s.tail == nil && batch.base+int64(batch.count) > s.snapshotAt.End {
			s.tail = reserve(r.unread)
		}
		r.unread -= int64(len(raw))
		if err := s.take(batch, raw); err != nil {
			return fmt.Errorf("byte %d: %w", at, err)
		}
		at, held = at+int64(len(raw)), rest
	}
	return nil
}

// hasUnsupportedFormat: Kafka does not cut at a batch that claims a later format and has a right checksum.
func hasUnsupportedFormat(b []byte) bool {
	if len(b) < headerEnd || int8(b[16]) <= 2 {
		return false
	}
	_, _, err := nextBatch(slices.Concat(b[:16], []byte{2}, b[17:]))
	return err == nil
}

// take must copy the bytes that it keeps: the next read overwrites them.
func (s *Stored) take(b batch, raw []byte) error {
	// No checksum covers offset and epoch, and a wrong epoch would make this log the newest.
	unannounced := len(s.marks) > 0 && b.epoch > s.Epoch && !b.control // a leader's first batch is a control batch
	if b.base != s.End || b.epoch < s.Epoch || b.count < 1 || unannounced {
		return fmt.Errorf("a batch of epoch %d at offset %d cannot follow %s", b.epoch, b.base, s.Position)
	}
	if len(s.marks) == 0 {
		s.oldest, s.fromStart = b.millis, b.base == 0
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

// readControls notes the voters of a control batch, and tells the type of its last record.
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

// Voters are those in force at the log's end; none in a static quorum.
func (s *Stored) Voters() []Voter {
	if len(s.VoterSets) == 0 {
		return nil
	}
	return s.VoterSets[len(s.VoterSets)-1].Voters
}

// File is one of a log's folder.
type File struct {
	Name string
	Data []byte
}

// Files are the fewest that hold the same history. Written in this order, each leaves a log that Kafka opens.
func (s *Stored) Files() []File {
	var files []File
	if s.snapshot != nil {
		files = append(files, File{snapshotName(s.snapshotAt), s.snapshot})
	}
	return append(files, File{SegmentName(s.snapshotAt.End), s.tail})
}
