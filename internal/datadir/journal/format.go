package journal

import (
	"encoding/binary"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"migrator/internal/base/buildinfo"
	"migrator/internal/base/sanitize"
)

// Format is the version of all that a journal and its mirror can contain. A release would ignore
// the fields that it does not know, and then misread the state, so it refuses a higher number.
const Format = 6

var (
	keyFormat  = []byte("format")
	keyRelease = []byte("release")
)

// Stamp identifies the writer of a journal or a mirror.
type Stamp struct {
	Format  int    `json:"format"`
	Release string `json:"release"`
}

// OwnStamp is the Stamp of this program.
func OwnStamp() Stamp { return Stamp{Format, buildinfo.Current().String()} }

// Check returns ErrNewer if this program cannot read what the writer has stored.
func (s Stamp) Check() error {
	if s.Format <= Format {
		return nil
	}
	return fmt.Errorf("%w: migrator %s wrote format %d, and this is migrator %s, which reads up to format %d. Install the newer release again",
		ErrNewer, sanitize.Line(s.Release), s.Format, OwnStamp().Release, Format)
}

// Stamp returns the last writer of the journal, whose format no entry exceeds.
func (s *Store) Stamp() (stamp Stamp, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error { stamp = readStamp(tx.Bucket(bucketMeta)); return nil })
	return stamp, err
}

func readStamp(meta *bbolt.Bucket) Stamp {
	return Stamp{int(binary.BigEndian.Uint32(meta.Get(keyFormat))), string(meta.Get(keyRelease))}
}

// write is part of each transaction that adds an entry, so merely opening a journal never changes it.
func (s Stamp) write(meta *bbolt.Bucket) error {
	format := binary.BigEndian.AppendUint32(nil, uint32(s.Format))
	return errors.Join(meta.Put(keyFormat, format), meta.Put(keyRelease, []byte(s.Release)))
}
