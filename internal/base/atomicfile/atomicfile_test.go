package atomicfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestWriteFunc_FailureKeepsTheOldFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "report.json")
	if err := Write(path, []byte("old"), 0o644); err != nil {
		t.Fatal(err)
	}
	errFull := errors.New("disk full")
	err := WriteFunc(path, 0o600, func(w io.Writer) error {
		if entries, _ := os.ReadDir(dir); len(entries) != 2 || !IsTemp(entries[0].Name(), path) || IsTemp(entries[1].Name(), path) {
			t.Errorf("during the write the directory has %v", entries)
		}
		_, err := io.WriteString(w, "partial")
		return errors.Join(err, errFull)
	})
	if !errors.Is(err, errFull) {
		t.Errorf("error = %v, want %v", err, errFull)
	}
	data, _ := os.ReadFile(path)
	entries, _ := os.ReadDir(dir)
	if string(data) != "old" || len(entries) != 1 {
		t.Fatalf("content %q, directory %v", data, entries)
	}
	if info, err := entries[0].Info(); err != nil || info.Mode() != 0o644 {
		t.Errorf("file info = %v, %v, want mode 0644", info, err)
	}
}
