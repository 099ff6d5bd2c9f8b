// Package atomicfile replaces a file so that a reader, or a process after a crash,
// sees either the old content or the new content.
package atomicfile

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Write replaces the file at path with data.
func Write(path string, data []byte, mode fs.FileMode) error {
	return WriteFunc(path, mode, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}

// WriteFunc replaces the file at path with what write produces. If write fails, the
// old file is kept. The content is readable only by its owner until it is complete.
func WriteFunc(path string, mode fs.FileMode, write func(io.Writer) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), tempPrefix(path)+"*")
	if err != nil {
		return err
	}
	err = write(f)
	if err == nil && mode != 0o600 { // some file systems reject every chmod
		err = f.Chmod(mode)
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return SyncDir(filepath.Dir(path))
}

// IsTemp reports whether name is a temporary file that a killed writer of path left behind.
func IsTemp(name, path string) bool { return strings.HasPrefix(name, tempPrefix(path)) }

func tempPrefix(path string) string { return "." + filepath.Base(path) + "." }

// SyncDir makes the entries of a directory durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
