package journal

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"time"

	"go.etcd.io/bbolt"
)

// Position identifies one entry across copies of a data directory. Two copies
// that both grew reuse sequence numbers, but not digests.
type Position struct {
	Seq    uint64    `json:"seq"`
	Time   time.Time `json:"time"`
	Digest string    `json:"digest"` // SHA-256 of the stored entry
}

// PositionAt returns the position of an entry, or the zero Position if the
// migration has no such entry.
func (s *Store) PositionAt(migration string, seq uint64) (Position, error) {
	return s.findPosition(migration, func(b *bbolt.Bucket) (Position, error) {
		v := b.Get(key(seq))
		if v == nil {
			return Position{}, nil
		}
		e, err := s.decode(key(seq), v)
		return positionOf(e, v), err
	})
}

// LastPosition returns the position of the newest entry after afterSeq whose
// kind matches, or the zero Position if there is none.
func (s *Store) LastPosition(migration string, afterSeq uint64, match func(kind string) bool) (Position, error) {
	return s.findPosition(migration, func(b *bbolt.Bucket) (Position, error) {
		c := b.Cursor()
		for k, v := c.Last(); k != nil && binary.BigEndian.Uint64(k) > afterSeq; k, v = c.Prev() {
			if e, err := s.decode(k, v); err != nil || match(e.Kind) {
				return positionOf(e, v), err
			}
		}
		return Position{}, nil
	})
}

func (s *Store) findPosition(migration string, find func(*bbolt.Bucket) (Position, error)) (p Position, err error) {
	if err := s.unreadable[migration]; err != nil {
		return Position{}, err
	}
	err = s.db.View(func(tx *bbolt.Tx) error {
		if b := tx.Bucket(bucketMigrations).Bucket([]byte(migration)); b != nil {
			p, err = find(b)
		}
		return err
	})
	if err != nil {
		return Position{}, fmt.Errorf("read journal of %s: %w", migration, err)
	}
	return p, nil
}

func positionOf(e Entry, stored []byte) Position {
	digest := sha256.Sum256(stored)
	return Position{Seq: e.Seq, Time: e.Time, Digest: hex.EncodeToString(digest[:])}
}
