package journal

import (
	"errors"
	"path/filepath"
)

// InUse reports whether another process has the store in dir open. It creates nothing.
func InUse(dir string) bool {
	db, err := openDB(filepath.Join(dir, fileName), true)
	if err == nil {
		_ = db.Close() // read only
	}
	return errors.Is(err, ErrLocked)
}
