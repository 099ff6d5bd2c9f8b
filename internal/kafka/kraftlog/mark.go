package kraftlog

import "encoding/binary"

// Mark identifies one batch by its position and checksum.
type Mark struct{ mark }

// LastMark is the mark of the batch that ends these bytes of a segment, if whole batches end them.
func LastMark(last []byte) (Mark, bool) {
	for from := len(last) - headerEnd; from >= 0; from-- {
		if last[from+16] != 2 {
			continue
		}
		if batch, rest, err := nextBatch(last[from:]); err == nil && len(rest) == 0 {
			return Mark{mark{Position{batch.epoch, batch.base + int64(batch.count)}, binary.BigEndian.Uint32(last[from+crcStart-4:])}}, true
		}
	}
	return Mark{}, false
}

// Has reports whether the log contains this very batch.
func (s *Stored) Has(m Mark) bool {
	i, exact := s.markAt(m.End)
	return exact && s.marks[i] == m.mark
}

// IsFromStart reports whether the log still has its first batch. Only such a log can be recognized as a wipe.
func (s *Stored) IsFromStart() bool { return s.fromStart }
