package journal

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"runtime"

	"go.etcd.io/bbolt"
)

// bucketCheckpoints stores each migration's replayed state, so that startup need not read all
// entries. A checkpoint is only a cache, and all entries are retained.
var bucketCheckpoints = []byte("kept")

// checkpointHeaderBytes is the size of the header before the state: checksum, Seq and the digest of
// the binary that wrote it.
const checkpointHeaderBytes = sumBytes + 8 + sha256.Size

// SaveCheckpoint stores the state that results from replaying a migration's entries up to seq. It
// replaces the previous checkpoint.
func (s *Store) SaveCheckpoint(migration string, seq uint64, state []byte) error {
	buildDigest, err := s.program()
	if err != nil {
		return fmt.Errorf("save the state of %s: identify this build: %w", migration, err)
	}
	value := make([]byte, sumBytes, checkpointHeaderBytes+len(state))
	value = append(binary.BigEndian.AppendUint64(value, seq), buildDigest...)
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

// Checkpoint returns the latest saved state and the sequence number of the last entry in it. It
// returns no state if the checkpoint is corrupt or comes from another build, which may replay
// entries differently or know fewer kinds. The caller must then replay all entries.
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

// kept reads and verifies a migration's checkpoint. The state is valid only during the transaction.
func (s *Store) kept(tx *bbolt.Tx, migration []byte) (seq uint64, state []byte) {
	var value []byte
	err := guarded(func() error {
		if bucket := tx.Bucket(bucketCheckpoints); bucket != nil {
			value = bucket.Get(migration)
		}
		if len(value) < checkpointHeaderBytes || binary.BigEndian.Uint32(value) != sum(value[sumBytes:]) {
			value = nil
		}
		return nil
	})
	if err != nil || value == nil {
		return 0, nil
	}
	buildDigest, err := s.program()
	entries := tx.Bucket(bucketMigrations).Bucket(migration)
	seq = binary.BigEndian.Uint64(value[sumBytes:])
	if err != nil || !bytes.Equal(buildDigest, value[sumBytes+8:checkpointHeaderBytes]) || entries == nil || seq > entries.Sequence() {
		return 0, nil
	}
	return seq, value[checkpointHeaderBytes:]
}

// program identifies this build by the SHA-256 digest of the running executable, even if the file
// has since been replaced. Checkpoints are unavailable on systems without /proc/self/exe.
func program() ([]byte, error) {
	path := "/proc/self/exe"
	if runtime.GOOS == "darwin" { // it has no /proc, and runs only the demo
		path, _ = os.Executable() // Open reports a failure
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // read-only file
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return nil, err
	}
	return h.Sum(nil), nil
}
