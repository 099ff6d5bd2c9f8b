package journal

import (
	"os"
	"path/filepath"
	"testing"
)

// Chart history is optional: a data directory from an earlier release has none.
func TestSeries_PersistAcrossReopen(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, dir)
	if data, err := s.LoadSeries("m"); data != nil || err != nil {
		t.Errorf("got %q, %v before any series was saved", data, err)
	}
	for _, data := range []string{"first", "second"} {
		if err := s.SaveSeries("m", []byte(data)); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = mustOpen(t, dir)
	if data, err := s.LoadSeries("m"); string(data) != "second" || err != nil {
		t.Errorf("%q, %v", data, err)
	}
	if files, err := os.ReadDir(filepath.Join(dir, seriesDir)); err != nil || len(files) != 1 {
		t.Errorf("files %v, %v", files, err)
	}
}
