package kraftlog

// content is the state of a stored log at one offset. ACLs are kept out of the image, because
// comparing or counting them does not need their text.
type content struct {
	image Image
	acls  aclSet
}

// replayResult caches the content at the end of a log, or the replay error.
type replayResult struct {
	content
	err error
}

// contentBefore replays the records before an offset. The result for the full log is cached.
func (s *Stored) contentBefore(end int64) (content, error) {
	if end != s.End {
		return s.replay(end)
	}
	if s.replayed == nil {
		c, err := s.replay(end)
		s.replayed = &replayResult{c, err}
	}
	return s.replayed.content, s.replayed.err
}

func (s *Stored) replay(end int64) (content, error) {
	fold := NewFold()
	// Any record may be an ACL, but the counts in batch headers are not validated yet.
	const minACLBytes = 32
	records := s.snapshotRecords + end - s.snapshotAt.End
	acls := &aclHistory{refs: make([]aclRef, 0, max(0, min(records, int64(len(s.snapshot)+len(s.tail))/minACLBytes)))}
	fold.state.acls = acls
	if err := s.applyTo(fold, end); err != nil {
		return content{}, err
	}
	return content{fold.Image(), acls.finish()}, nil
}

func (s *Stored) applyTo(fold *Fold, end int64) error {
	if s.snapshotAt.End > 0 { // the bootstrap snapshot from `kafka-storage format` covers no offsets
		if err := fold.ApplySnapshot(s.snapshotAt.End, s.snapshotAt.Epoch, s.snapshot); err != nil {
			return err
		}
	}
	_, err := fold.ApplyBatches(s.tail, end)
	return err
}

// ImageBefore returns the complete image of the records before an offset.
func (s *Stored) ImageBefore(end int64) (Image, error) {
	fold := NewFold()
	err := s.applyTo(fold, end)
	return fold.Image(), err
}

// ImageWithoutACLs returns the image at the end of the log. ACL records are validated but omitted
// from Carried, where their text would take far more memory than the log.
func (s *Stored) ImageWithoutACLs() (Image, error) {
	c, err := s.contentBefore(s.End)
	return c.image, err
}

// CountSettings counts the configs, quotas, SCRAM credentials and ACLs at the end of the log.
func (s *Stored) CountSettings() (int, error) {
	c, err := s.contentBefore(s.End)
	count := len(c.acls)
	for _, settings := range c.image.Settings() {
		count += len(settings)
	}
	return count, err
}
