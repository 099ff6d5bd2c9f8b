package journal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"migrator/internal/base/atomicfile"
)

// seriesDir contains one small file of chart history per migration. The migration does not depend
// on these files, so they never prevent the store from opening.
const seriesDir = "series"

func (s *Store) seriesFile(migration string) string {
	return filepath.Join(s.dir, seriesDir, migration+".json")
}

// SaveSeries replaces a migration's saved chart history.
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

// LoadSeries returns a migration's saved chart history, or nil and no error if there is none.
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
