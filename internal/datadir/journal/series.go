package journal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"migrator/internal/base/atomicfile"
)

// seriesDir holds one small file for each migration: how it went over time. They
// are worth nothing to the migration itself. So nothing refuses to open for their
// sake.
const seriesDir = "series"

func (s *Store) seriesFile(migration string) string {
	return filepath.Join(s.dir, seriesDir, migration+".json")
}

// SaveSeries replaces what was kept of a migration's series.
func (s *Store) SaveSeries(migration string, data []byte) error {
	path := s.seriesFile(migration)
	err := os.MkdirAll(filepath.Dir(path), dirMode)
	if err == nil {
		err = atomicfile.Write(path, data, secretMode)
	}
	if err != nil {
		return fmt.Errorf("save the chart history of %s: %w", migration, err)
	}
	return nil
}

// LoadSeries is what was kept last; nil without an error where nothing was.
func (s *Store) LoadSeries(migration string) ([]byte, error) {
	data, err := os.ReadFile(s.seriesFile(migration))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("load the chart history of %s: %w", migration, err)
	}
	return data, nil
}
