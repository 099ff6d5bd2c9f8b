package journal

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// Remove deletes the journal in a data folder and the contents beside it. It
// deletes nothing when a migration other than the named one is in there.
func Remove(dir, migration string, known func(kind string) bool) error {
	path := File(dir)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	s, err := Open(dir, known)
	if err != nil {
		return err
	}
	names, err := s.Migrations()
	if err = errors.Join(err, s.Close()); err != nil {
		return err
	}
	if others := slices.DeleteFunc(names, func(n string) bool { return n == migration }); len(others) > 0 {
		return fmt.Errorf("the journal in %s is shared with %v and was not removed", dir, others)
	}
	// The journal last: without it nothing would say what the rest is.
	return errors.Join(os.RemoveAll(s.blobs.dir), os.RemoveAll(filepath.Join(dir, seriesDir)), os.Remove(path))
}
