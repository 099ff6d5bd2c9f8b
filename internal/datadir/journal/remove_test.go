package journal

import (
	"os"
	"testing"
)

// A rehearsal empties its data folder. One that somebody else's migration has its
// journal in must stay: without it no way back finds the original files.
func TestAJournalIsRemovedOnlyByTheOneItIsOf(t *testing.T) {
	dir := t.TempDir()
	write := func(migration string) {
		s := mustOpen(t, dir)
		mustAppend(t, s, migration, "intent", nil)
		if _, err := s.Blobs().Put([]byte("a file of " + migration)); err != nil {
			t.Fatal(err)
		}
		if err := s.SaveSeries(migration, nil); err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	write("payments")
	write("staging")
	if err := Remove(dir, "staging", anyKind); err == nil {
		t.Error("the journal of payments went with that of staging")
	}
	dir = t.TempDir()
	write("staging")
	for range 2 {
		if err := Remove(dir, "staging", anyKind); err != nil {
			t.Fatal(err)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left: %v, %v", left, err)
	}
}
