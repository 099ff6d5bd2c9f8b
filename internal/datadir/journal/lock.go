package journal

import "errors"

// InUse reports whether another process has the store in dir open. It creates nothing.
func InUse(dir string) bool {
	db, err := openDB(File(dir), true)
	if err == nil {
		_ = db.Close() // read only
	}
	return errors.Is(err, ErrLocked)
}
