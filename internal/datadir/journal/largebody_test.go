package journal

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
)

// A plan for a thousand brokers takes several megabytes with its diffs.
func TestLargeBody_RoundTripsThroughBlob(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	large := strings.Repeat("x", 8<<20)
	written := mustAppend(t, s, "m", "approved", large)
	mustAppend(t, s, "m", "intent", nil)
	entries, err := s.Read("m", 0)
	if err != nil || len(entries) != 2 || !bytes.Equal(entries[0].Body, written.Body) || entries[0].V != 1 {
		t.Fatalf("got %d entries, %v, want the entries that were written", len(entries), err)
	}
	var stored Entry
	err = s.db.View(func(tx *bbolt.Tx) error {
		value := tx.Bucket(bucketMigrations).Bucket([]byte("m")).Get(key(1))
		if len(value) > 1000 {
			t.Errorf("journal entry takes %d bytes, want the body in a blob", len(value))
		}
		stored, err = s.decode(key(1), value)
		return err
	})
	if err != nil || stored.V != versionAside {
		t.Errorf("got version %d, %v, want a version that readers of version 1 reject", stored.V, err)
	}
	blobs, err := filepath.Glob(filepath.Join(dir, "blobs", "*"))
	if err != nil || len(blobs) != 1 {
		t.Fatal(blobs, err)
	}
	if err := os.Remove(blobs[0]); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Read("m", 0); !errors.Is(err, ErrDamaged) {
		t.Errorf("got error %v, want ErrDamaged for a missing blob", err)
	}
}
