package journal

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"sync/atomic"

	"migrator/internal/base/atomicfile"
)

// ErrBlobDamaged is a content that no longer has its hash.
var ErrBlobDamaged = errors.New("the stored content no longer matches its hash")

// Blobs keeps contents by their SHA-256 in DATA/blobs, readable by the owner
// only: they hold what the journal must not, such as passwords in properties.
type Blobs struct {
	dir    string
	writes *atomic.Uint64
}

// Writes counts the calls of Put since the store was opened.
func (b Blobs) Writes() uint64 { return b.writes.Load() }

func openBlobs(data string) (Blobs, error) {
	dir := filepath.Join(data, "blobs")
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return Blobs{}, err
	}
	return Blobs{dir: dir, writes: new(atomic.Uint64)}, os.Chmod(dir, dirMode)
}

// Put stores a content, once, and returns its hash in hex. When it returns
// the content is on the disk.
func (b Blobs) Put(data []byte) (string, error) {
	h := sha256.Sum256(data)
	sum := hex.EncodeToString(h[:])
	defer b.writes.Add(1) // also if it exists: its writer may not have counted it yet
	if _, err := b.Get(sum); err == nil {
		return sum, nil
	}
	if err := atomicfile.Write(filepath.Join(b.dir, sum), data, secretMode); err != nil {
		return "", fmt.Errorf("store content %s: %w", sum[:12], err)
	}
	return sum, nil
}

// Get returns the content with that hash. Errors: fs.ErrNotExist, ErrBlobDamaged.
func (b Blobs) Get(sum string) ([]byte, error) {
	if !isSum(sum) {
		return nil, fmt.Errorf("fetch content: %q is not a SHA-256 hash", sum)
	}
	data, err := os.ReadFile(filepath.Join(b.dir, sum))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("fetch content %s: %w", sum[:12], fs.ErrNotExist)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch content %s: %w", sum[:12], err)
	}
	if h := sha256.Sum256(data); hex.EncodeToString(h[:]) != sum {
		return nil, fmt.Errorf("fetch content %s: %w", sum[:12], ErrBlobDamaged)
	}
	return data, nil
}

func isSum(s string) bool { return regexp.MustCompile(`^[0-9a-f]{64}$`).MatchString(s) }
