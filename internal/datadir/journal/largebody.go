package journal

import (
	"encoding/json"
	"fmt"
)

// blobRef replaces the body of an entry when that body is stored in Blobs. A plan for a thousand
// brokers takes several megabytes with its diffs.
type blobRef struct {
	Blob string `json:"blob"` // SHA-256
}

// storeLargeBody moves a large body to a blob and returns the entry to store. The blob reaches the
// disk before the entry that refers to it.
func (s *Store) storeLargeBody(e Entry) (Entry, error) {
	if len(e.Body) <= maxBody {
		return e, nil
	}
	sha, err := s.blobs.Put(e.Body)
	if err != nil {
		return Entry{}, err
	}
	e.V = versionAside
	e.Body, err = json.Marshal(blobRef{sha})
	return e, err
}

// whole restores an entry's body from its blob, so that blob storage is transparent to readers.
func (s *Store) whole(e Entry) (Entry, error) {
	if e.V != versionAside {
		return e, nil
	}
	var ref blobRef
	if err := e.Decode(&ref); err != nil {
		return Entry{}, err
	}
	body, err := s.blobs.Get(ref.Blob)
	if err != nil {
		return Entry{}, fmt.Errorf("%w; the body of entry %d is stored in the blobs directory next to the journal, which must be restored with it: %w", ErrDamaged, e.Seq, err)
	}
	e.V, e.Body = version, body
	return e, nil
}
