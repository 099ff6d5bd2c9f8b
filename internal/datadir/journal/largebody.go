package journal

import (
	"encoding/json"
	"fmt"
)

// blobRef is the body of an entry as stored when the real one lies in Blobs: the
// plan of a thousand brokers with its diffs has several megabytes.
type blobRef struct {
	Blob string `json:"blob"` // SHA-256
}

// storeLargeBody answers what is stored for an entry. A large body is on the disk
// before the entry that names it.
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

// whole gives an entry its body back, so that no reader knows where it lay.
func (s *Store) whole(e Entry) (Entry, error) {
	if e.V != versionAside {
		return e, nil
	}
	var at blobRef
	if err := e.Decode(&at); err != nil {
		return Entry{}, err
	}
	body, err := s.blobs.Get(at.Blob)
	if err != nil {
		return Entry{}, fmt.Errorf("%w; the body of entry %d is stored in the blobs directory next to the journal, which must be restored with it: %w", ErrDamaged, e.Seq, err)
	}
	e.V, e.Body = version, body
	return e, nil
}
