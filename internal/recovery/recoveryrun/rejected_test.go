package recoveryrun

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"migrator/internal/datadir/journal"
)

func TestWrite_RejectedEntryLeavesJournalUsable(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "payments")
	if err := os.CopyFS(dir, os.DirFS("testdata/format1")); err != nil {
		t.Fatal(err)
	}
	j, err := Open(dir, "operator")
	if err != nil {
		t.Fatal(err)
	}
	runs := len(j.Runs)
	for kind, body := range map[string]any{
		entryStepDone: stepEntry{Step: 7},
		entryApproved: map[string]int{"no_such_field": 1},
	} {
		if err := j.write(kind, body); !errors.Is(err, journal.ErrRejected) {
			t.Errorf("write(%s) = %v, want ErrRejected", kind, err)
		}
	}
	if len(j.Runs) != runs || len(j.Last().Details) != 1 {
		t.Errorf("rejected entries changed the state: %d runs, last %+v", len(j.Runs), j.Last())
	}
	if err := j.Close(); err != nil {
		t.Fatal(err)
	}
	if run, err := Peek(dir); err != nil || !run.Open() || len(run.Details) != 1 {
		t.Errorf("after reopening: %+v, %v", run, err)
	}
}
