package service

import (
	"testing"

	"migrator/internal/history/series"
)

// Each life of the service leaves its mark, and none begins the series anew.
func TestTheSeriesGoOnInTheSameDataFolder(t *testing.T) {
	dir := t.TempDir()
	for life := 1; life <= 3; life++ {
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
		if starts != life {
			t.Errorf("%d starts in life %d", starts, life)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
