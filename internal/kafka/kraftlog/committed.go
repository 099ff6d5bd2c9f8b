package kraftlog

// HasMetadataAfter reports whether a leader of a later epoch wrote metadata records to the
// log. The control records of its election do not count. It does not replay the log.
func (s *Stored) HasMetadataAfter(epoch int32) bool {
	if s.snapshotAt.Epoch > epoch {
		return true
	}
	for rest := s.tail; len(rest) > 0; {
		b, next, err := nextBatch(rest)
		if err != nil || b.epoch > epoch && !b.control { // what cannot be read may be metadata
			return true
		}
		rest = next
	}
	return false
}
