package mirror

import (
	"errors"
	"testing"

	"migrator/internal/datadir/journal"
)

// The volume returns just after the writer has seen an empty mount point.
func TestWriter_TellsItsOwnReturningMirrorFromATakeover(t *testing.T) {
	dir := t.TempDir()
	newWriter := func() *Writer {
		data := t.TempDir()
		store, err := journal.Open(data, anyKind)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = store.Close() }) // nothing was appended
		return &Writer{dir: dir, data: data, store: store}
	}
	owner, empty := newWriter(), generation{mirror: dir}
	if err := owner.sync(); err != nil {
		t.Fatal(err)
	}
	if g, err := owner.ownFrom(empty); err != nil || g.number != 1 {
		t.Errorf("the owner got generation %d: %v", g.number, err)
	}
	if _, err := newWriter().ownFrom(empty); !errors.Is(err, ErrTakenOver) {
		t.Errorf("another service got %v", err)
	}
}
