package mirror

import (
	"archive/tar"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"migrator/internal/base/atomicfile"
	"migrator/internal/datadir/journal"
)

// Snapshot is a consistent archive of a data directory.
type Snapshot struct {
	File   string `json:"file"` // on the service's host
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// TakeSnapshot replaces snapshot.tar.gz in the data directory. Calls must not overlap.
func TakeSnapshot(data string, store *journal.Store) (Snapshot, error) {
	data, err := filepath.Abs(data)
	if err != nil {
		return Snapshot{}, err
	}
	copied := filepath.Join(data, ".snapshot.db")
	defer func() { _ = os.Remove(copied) }() // the next snapshot overwrites a leftover
	if err := store.CopyTo(copied); err != nil {
		return Snapshot{}, err
	}
	// They are listed after the copy, so they include every blob that its entries name.
	blobs, err := blobFiles(data)
	if err != nil {
		return Snapshot{}, err
	}
	others, err := otherFiles(data)
	if err != nil {
		return Snapshot{}, err
	}
	s, sum := Snapshot{File: filepath.Join(data, "snapshot.tar.gz")}, sha256.New()
	err = atomicfile.WriteFunc(s.File, fileMode, func(w io.Writer) error {
		packed := gzip.NewWriter(io.MultiWriter(w, sum))
		archive := tar.NewWriter(packed)
		err := addFile(archive, journal.File(""), copied)
		for _, name := range append(slices.Sorted(maps.Keys(blobs)), others...) {
			if err == nil {
				err = addFile(archive, name, filepath.Join(data, name))
			}
		}
		return errors.Join(err, archive.Close(), packed.Close())
	})
	if err != nil {
		return Snapshot{}, err
	}
	info, err := os.Stat(s.File)
	if err != nil {
		return Snapshot{}, err
	}
	s.Bytes, s.SHA256 = info.Size(), hex.EncodeToString(sum.Sum(nil))
	return s, nil
}

func addFile(archive *tar.Writer, name, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if err := archive.WriteHeader(&tar.Header{Name: name, Mode: int64(fileMode), Size: info.Size(), ModTime: info.ModTime()}); err != nil {
		return err
	}
	_, err = io.Copy(archive, f)
	return err
}
