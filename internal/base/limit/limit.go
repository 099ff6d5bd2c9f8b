// Package limit bounds what migrator reads. docs/reference/limits.md lists the limits.
package limit

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// Limit is the largest accepted size of an input.
type Limit struct {
	Max  int64
	Unit string // empty for bytes
	Of   string
}

// String returns the limit with its unit.
func (l Limit) String() string {
	switch {
	case l.Unit != "":
		return fmt.Sprintf("%d %s", l.Max, l.Unit)
	case l.Max%mib == 0:
		return fmt.Sprintf("%d MiB", l.Max/mib)
	}
	return fmt.Sprintf("%d KiB", l.Max/kib)
}

// ExceededError names the limit that an input exceeds.
type ExceededError struct{ Limit Limit }

func (e ExceededError) Error() string {
	return fmt.Sprintf("exceeds the limit of %s for %s", e.Limit, e.Limit.Of)
}

// Check rejects a size or a count above the limit.
func (l Limit) Check(size int) error {
	if int64(size) > l.Max {
		return ExceededError{l}
	}
	return nil
}

// CheckFile rejects a file that is missing or too large, without opening it.
func (l Limit) CheckFile(path string) error {
	info, err := os.Stat(path)
	if err == nil && info.Size() > l.Max {
		return &os.PathError{Op: "read", Path: path, Err: ExceededError{l}}
	}
	return err
}

// ReadFile is os.ReadFile within the limit, also for a pipe or a device.
func (l Limit) ReadFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it was only read
	if err := l.CheckFile(path); err != nil {
		return nil, err
	}
	data, err := l.ReadAll(f)
	if errors.Is(err, ExceededError{l}) {
		err = &os.PathError{Op: "read", Path: path, Err: err}
	}
	return data, err
}

// ReadAll is io.ReadAll within the limit. It returns no partial data.
func (l Limit) ReadAll(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(l.Reader(r))
	if err != nil {
		return nil, err
	}
	return data, nil
}

// Reader fails beyond the limit, whereas io.LimitReader would report a normal end.
func (l Limit) Reader(r io.Reader) io.Reader { return &reader{io.LimitedReader{R: r, N: l.Max + 1}, l} }

type reader struct {
	from  io.LimitedReader
	limit Limit
}

func (r *reader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	if r.from.N == 0 {
		return max(0, n-1), ExceededError{r.limit}
	}
	return n, err
}
