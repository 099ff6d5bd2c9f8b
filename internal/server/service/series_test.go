package service

import (
	"testing"

	"migrator/internal/history/series"
)

// Each start of the service adds a mark to the existing series.
func TestSeries_PersistAcrossRestarts(t *testing.T) {
	dir := t.TempDir()
	for run := 1; run <= 3; run++ {
		s := start(t, dir, "payments")
		end := make(chan struct{})
		close(end)
		if err := s.Run(t.Context(), end); err != nil {
			t.Fatal(err)
		}
		m, _ := s.Machine("payments")
		starts := 0
		for _, mark := range m.Series().Marks {
			if mark.Kind == series.Started {
				starts += mark.Count
			}
		}
		if starts != run {
			t.Errorf("%d start marks after run %d", starts, run)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
