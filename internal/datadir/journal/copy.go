package journal

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"go.etcd.io/bbolt"

	"migrator/internal/base/atomicfile"
)

// File is the path of the journal in a data directory.
func File(dir string) string { return filepath.Join(dir, fileName) }

// AfterAppend sets a function that runs between the commit of each entry and the
// return of Append. Call it before the first Append.
func (s *Store) AfterAppend(f func()) { s.afterAppend = f }

// Heads returns the last sequence number of each migration.
func (s *Store) Heads() (map[string]uint64, error) {
	heads := map[string]uint64{}
	err := s.db.View(func(tx *bbolt.Tx) error {
		migrations := tx.Bucket(bucketMigrations)
		return migrations.ForEachBucket(func(name []byte) error {
			heads[string(name)] = migrations.Bucket(name).Sequence()
			return nil
		})
	})
	return heads, err
}

// Stored returns the entries first to last as they are stored, with their checksums.
// It stops early after maxBytes. The result is a copy, so that a slow consumer holds
// no transaction, which would block writers when the file grows.
func (s *Store) Stored(migration string, first, last uint64, maxBytes int) (entries [][]byte, err error) {
	err = s.db.View(func(tx *bbolt.Tx) error {
		bucket := tx.Bucket(bucketMigrations).Bucket([]byte(migration))
		for seq, size := first, 0; seq <= last && size <= maxBytes; seq++ {
			var value []byte
			if bucket != nil {
				value = bucket.Get(key(seq))
			}
			if value == nil {
				return fmt.Errorf("the journal of %s has no entry %d", migration, seq)
			}
			entries, size = append(entries, append([]byte(nil), value...)), size+len(value)
		}
		return nil
	})
	return entries, err
}

// Intact reports whether a stored entry matches its checksum.
func Intact(stored []byte) bool { return intact(key(1), stored) }

// CopyTo writes a consistent copy of the journal file.
func (s *Store) CopyTo(path string) error {
	return s.db.View(func(tx *bbolt.Tx) error { return tx.CopyFile(path, secretMode) })
}

// Rebuild creates the journal of a store from stored entries, in a directory that has none.
// fill calls add with each migration's entries, in order.
func Rebuild(dir, id string, fill func(add func(migration string, stored []byte) error) error) error {
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return err
	}
	if err := create(File(dir)); err != nil {
		return err
	}
	db, err := openDB(File(dir), false)
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		if err := tx.Bucket(bucketMeta).Put(keyStoreID, []byte(id)); err != nil {
			return err
		}
		return fill(func(migration string, stored []byte) error {
			bucket, err := tx.Bucket(bucketMigrations).CreateBucketIfNotExists([]byte(migration))
			if err != nil {
				return err
			}
			bucket.FillPercent = 0.9 // keys only grow
			seq, err := bucket.NextSequence()
			if err != nil {
				return err
			}
			return bucket.Put(key(seq), stored)
		})
	})
	return errors.Join(err, db.Close(), atomicfile.SyncDir(dir))
}
