package kraftlog

import (
	"encoding/binary"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
)

// Snapshots are the positions of all finished snapshots among these names.
func Snapshots(names []string) []Position {
	var out []Position
	for _, name := range names {
		if at, found := NewestSnapshot([]string{name}); found {
			out = append(out, at)
		}
	}
	return out
}

// ImageAt returns the metadata image before an offset, without ACLs. ok is false if a snapshot has
// replaced that part of the log.
func (s *Stored) ImageAt(end int64) (image Image, ok bool) {
	if end < s.snapshotAt.End || end > s.End {
		return Image{}, false
	}
	content, err := s.contentBefore(end)
	if err != nil {
		return Image{}, false
	}
	return content.image, true
}

// LeaderChangeBatch is the control batch with which a sole voter begins an epoch.
func LeaderChangeBatch(offset int64, epoch int32, now time.Time, leader int32) []byte {
	voters := append(kbin.AppendInt32(kbin.AppendCompactArrayLen(nil, 1), leader), 0)
	value := append(append(kbin.AppendInt32([]byte{0, 0}, leader), voters...), voters...) // all voters, and those that voted
	return controlBatch(offset, epoch, now, []entry{controlEntry(controlLeaderChange, append(value, 0))})
}

// LastBatch finds the newest intact batch in the last bytes of any log segment.
// It accepts a topic's batches, which may be compressed, and a torn end after a crash.
func LastBatch(tail []byte) (Position, bool) {
	table := crc32.MakeTable(crc32.Castagnoli)
	for from := len(tail) - headerEnd; from >= 0; from-- {
		b := tail[from:]
		size := lengthEnd + int64(binary.BigEndian.Uint32(b[8:]))
		if b[16] != 2 || size < headerEnd || size > int64(len(b)) || binary.BigEndian.Uint32(b[17:]) != crc32.Checksum(b[crcStart:size], table) {
			continue
		}
		lastOffset := int64(binary.BigEndian.Uint64(b)) + int64(binary.BigEndian.Uint32(b[23:]))
		return Position{int32(binary.BigEndian.Uint32(b[12:])), lastOffset + 1}, true
	}
	return Position{}, false
}
