package remote

import (
	"context"
	"fmt"
	"slices"
	"time"

	"migrator/internal/config"
)

// Disk is a Node that can also list directories and transfer large files, such as metadata log
// segments.
type Disk interface {
	Node
	// List returns the names in a directory, or fs.ErrNotExist if the directory is missing.
	List(ctx context.Context, dir string) ([]string, error)
	// ReadAt reads n bytes at an offset. It returns fewer only at the end of the file.
	ReadAt(ctx context.Context, path string, offset, n int64) ([]byte, error)
	// ReadInto is ReadAt into the caller's buffer. After an error, do not use the buffer again:
	// a read that timed out may still write to it.
	ReadInto(ctx context.Context, path string, offset int64, b []byte) (int, error)
	// Put atomically creates or replaces a file of any size, owned by the owner of its directory.
	// Unlike WriteFile, it leaves no backup in the directory, because Kafka would read that too.
	Put(ctx context.Context, path string, data []byte) error
}

// transferTimeout bounds one transfer of a Disk.
const transferTimeout = 10 * time.Minute

// OpenDisk is like Open, but returns a Disk. It returns ErrByHand for a manual node.
func OpenDisk(access config.Access) (Disk, error) {
	node, err := Open(access)
	if err != nil {
		return nil, err
	}
	disk, ok := node.(Disk)
	if !ok {
		return nil, ErrByHand
	}
	return disk, nil
}

// List implements Disk.
func (o operations[F]) List(ctx context.Context, dir string) ([]string, error) {
	ctx, cancel := limited(ctx, fileLimit)
	defer cancel()
	names, err := o.on.list(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", dir, bare(err))
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "." || name == ".." }), nil
}

// ReadAt implements Disk.
func (o operations[F]) ReadAt(ctx context.Context, path string, offset, n int64) ([]byte, error) {
	data := make([]byte, max(0, n))
	got, err := o.ReadInto(ctx, path, offset, data)
	if err != nil {
		return nil, err
	}
	return data[:got], nil
}

// ReadInto implements Disk. It checks the file size, so that a truncated transfer is not mistaken
// for the end of the file.
func (o operations[F]) ReadInto(ctx context.Context, path string, offset int64, b []byte) (n int, err error) {
	ctx, cancel := limited(ctx, transferTimeout)
	defer cancel()
	e, err := lookAt(ctx, o.on, path)
	if err == nil {
		n, err = o.on.fill(ctx, path, offset, b)
	}
	if err == nil && int64(n) < min(int64(len(b)), e.size-offset) {
		err = errShort
	}
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", path, bare(err))
	}
	return n, nil
}

// Put implements Disk.
func (o operations[F]) Put(ctx context.Context, path string, data []byte) error {
	ctx, cancel := limited(ctx, transferTimeout)
	defer cancel()
	w := writing{on: o.on, path: path, target: path, data: data}
	if err := w.put(ctx); err != nil {
		return fmt.Errorf("write %s: %w", path, bare(err))
	}
	return nil
}

func (w *writing) put(ctx context.Context) error {
	w.tidy(ctx)
	attrs, err := w.model(ctx, entry{})
	if err != nil {
		return err
	}
	return w.place(ctx, w.target, w.data, attrs)
}
