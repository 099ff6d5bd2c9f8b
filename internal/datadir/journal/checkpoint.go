package journal

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"os"

	"go.etcd.io/bbolt"
)

// bucketCheckpoints holds, by migration, the state that its entries fold into. It saves
// a start the reading of them and is worth nothing without them: they all stay.
// Earlier programs do not look at it and fold the entries.
var bucketCheckpoints = []byte("kept")

// headBytes come before a kept state: checksum, Seq and the program that folded it.
const headBytes = sumBytes + 8 + sha256.Size

// SaveCheckpoint stores the state that a migration's entries up to seq fold into, instead
// of the one kept before.
func (s *Store) SaveCheckpoint(migration string, seq uint64, state []byte) error {
	program, err := s.program()
	if err != nil {
		return fmt.Errorf("save the state of %s: identify this build: %w", migration, err)
	}
	value := make([]byte, sumBytes, headBytes+len(state))
	value = append(binary.BigEndian.AppendUint64(value, seq), program...)
	value = append(value, state...)
	binary.BigEndian.PutUint32(value, sum(value[sumBytes:]))
	err = guarded(func() error {
		return s.db.Update(func(tx *bbolt.Tx) error {
			bucket, err := tx.CreateBucketIfNotExists(bucketCheckpoints)
			if err != nil {
				return err
			}
			return bucket.Put([]byte(migration), value)
		})
	})
	if err != nil {
		return fmt.Errorf("save the state of %s: %w", migration, err)
	}
	return nil
}

// Checkpoint is the state stored last and the entry it reaches to. There is none, and
// all entries are to be folded, when it is damaged or another build of this
// program made it, which may have folded otherwise or known fewer kinds.
func (s *Store) Checkpoint(migration string) (seq uint64, state []byte) {
	err := s.db.View(func(tx *bbolt.Tx) error {
		seq, state = s.kept(tx, []byte(migration))
		state = bytes.Clone(state)
		return nil
	})
	if err != nil {
		return 0, nil
	}
	return seq, state
}

// kept answers bytes that live as long as the transaction.
func (s *Store) kept(tx *bbolt.Tx, migration []byte) (seq uint64, state []byte) {
	var value []byte
	err := guarded(func() error {
		if bucket := tx.Bucket(bucketCheckpoints); bucket != nil {
			value = bucket.Get(migration)
		}
		if len(value) < headBytes || binary.BigEndian.Uint32(value) != sum(value[sumBytes:]) {
			value = nil
		}
		return nil
	})
	if err != nil || value == nil {
		return 0, nil
	}
	program, err := s.program()
	entries := tx.Bucket(bucketMigrations).Bucket(migration)
	seq = binary.BigEndian.Uint64(value[sumBytes:])
	if err != nil || !bytes.Equal(program, value[sumBytes+8:headBytes]) || entries == nil || seq > entries.Sequence() {
		return 0, nil
	}
	return seq, value[headBytes:]
}

// program tells builds of this program apart by the digest of the file that runs
// here, not of one that has taken its place since. Where the system does not
// show that file, no state is kept.
func program() ([]byte, error) {
	f, err := os.Open("/proc/self/exe")
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // only read
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return nil, err
	}
	return h.Sum(nil), nil
}
