package mirror

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"migrator/internal/base/atomicfile"
)

// otherFiles lists the znode backups, the chart history and the notification state below dir.
// No journal entry depends on them. Login sessions and SSH keys stay on their host.
func otherFiles(dir string) ([]string, error) {
	var out []string
	for _, pattern := range []string{"backups/*/*.znodes", "series/*.json", "told-*.json"} {
		found, err := fs.Glob(os.DirFS(dir), pattern)
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

// blobFiles lists the blobs below dir, without those that are being written.
func blobFiles(dir string) (map[string]bool, error) {
	entries, err := os.ReadDir(filepath.Join(dir, "blobs"))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	out := map[string]bool{}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			out["blobs/"+e.Name()] = true
		}
	}
	return out, err
}

// copyBlobs copies the missing blobs. Their content never changes.
func copyBlobs(from, to string) error {
	wanted, err := blobFiles(from)
	if err != nil {
		return err
	}
	present, err := blobFiles(to)
	for name := range wanted {
		if err == nil && !present[name] {
			err = copyFile(filepath.Join(from, name), filepath.Join(to, name))
		}
	}
	return err
}

// copyOthers copies the other files that are missing, or newer than their copy.
func copyOthers(from, to string) error {
	names, err := otherFiles(from)
	if err != nil {
		return err
	}
	for _, name := range names {
		source, target := filepath.Join(from, name), filepath.Join(to, name)
		original, err := os.Stat(source)
		if err != nil {
			return err
		}
		if copied, err := os.Stat(target); err == nil && copied.Size() == original.Size() && copied.ModTime().Unix() >= original.ModTime().Unix() {
			continue
		}
		if err := copyFile(source, target); err != nil {
			return err
		}
		if err := os.Chtimes(target, original.ModTime(), original.ModTime()); err != nil {
			return err
		}
	}
	return nil
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }() // only read
	if err := os.MkdirAll(filepath.Dir(to), dirMode); err != nil {
		return err
	}
	return atomicfile.WriteFunc(to, fileMode, func(w io.Writer) error {
		_, err := io.Copy(w, source)
		return err
	})
}
