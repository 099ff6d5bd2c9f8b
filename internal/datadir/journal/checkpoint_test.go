package journal

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func mustSaveCheckpoint(t *testing.T, s *Store, seq uint64, state string) {
	t.Helper()
	if err := s.SaveCheckpoint("m", seq, []byte(state)); err != nil {
		t.Fatal(err)
	}
}

func TestCheckpoint_ReturnsLatestAfterReopen(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	if seq, state := s.Checkpoint("m"); seq != 0 || state != nil {
		t.Errorf("got checkpoint %q at %d before any was saved", state, seq)
	}
	for range 3 {
		mustAppend(t, s, "m", "intent", nil)
	}
	mustSaveCheckpoint(t, s, 2, "two")
	mustSaveCheckpoint(t, s, 3, "three")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, dir)
	if seq, state := s.Checkpoint("m"); seq != 3 || string(state) != "three" {
		t.Errorf("%q at %d, want the newer one", state, seq)
	}
	if entries, err := s.Read("m", 0); err != nil || len(entries) != 3 {
		t.Errorf("got %d entries, %v, want all 3 entries", len(entries), err)
	}
	if names, err := s.Migrations(); err != nil || len(names) != 1 {
		t.Errorf("migrations %v, %v", names, err)
	}
}

// Another build may replay entries differently or know fewer kinds, so it must read all entries.
func TestCheckpoint_IgnoredByAnotherBuild(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	mustAppend(t, s, "m", "future", nil)
	s.program = func() ([]byte, error) { return bytes.Repeat([]byte{1}, 32), nil }
	mustSaveCheckpoint(t, s, 1, "state")
	if _, state := s.Checkpoint("m"); string(state) != "state" {
		t.Errorf("the build that saved the checkpoint read %q", state)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir, func(k string) bool { return k != "future" }); !errors.Is(err, ErrUnknownKind) {
		t.Errorf("got error %v, want ErrUnknownKind", err)
	}
	if seq, state := mustOpen(t, dir).Checkpoint("m"); seq != 0 || state != nil {
		t.Errorf("another build's checkpoint %q at %d was not ignored", state, seq)
	}
}

func TestCheckpoint_CorruptionLeavesEntriesReadable(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	mustAppend(t, s, "m", "intent", nil)
	mustSaveCheckpoint(t, s, 1, "the state")
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, fileName)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, bytes.ReplaceAll(data, []byte("the state"), []byte("the stale")), 0o600); err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, dir)
	if seq, state := s.Checkpoint("m"); seq != 0 || state != nil {
		t.Errorf("corrupt checkpoint %q was not ignored", state)
	}
	if entries, err := s.Read("m", 0); err != nil || len(entries) != 1 {
		t.Errorf("%d entries, %v", len(entries), err)
	}
}
