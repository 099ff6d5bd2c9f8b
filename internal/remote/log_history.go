package remote

import (
	"context"
	"fmt"
	"time"
)

// LogFile is a log, or a file that it was renamed to.
type LogFile struct {
	Path string
	Size int64
}

// LogHistory reads what a log held before it was rotated.
type LogHistory interface {
	// WrittenSince lists the uncompressed files that a log has written since a time of the node's clock, oldest first.
	WrittenSince(ctx context.Context, path string, since time.Time) ([]LogFile, error)
	ReadAt(ctx context.Context, path string, offset, n int64) ([]byte, error)
}

// LogHistoryOf returns false if migrator cannot list the node's files.
func LogHistoryOf(node Node) (LogHistory, bool) {
	if w, ok := node.(*Watched); ok {
		node = w.Node
	}
	history, ok := node.(LogHistory)
	return history, ok
}

// WrittenSince implements LogHistory.
func (o operations[F]) WrittenSince(ctx context.Context, path string, since time.Time) (found []LogFile, err error) {
	ctx, cancel := limited(ctx, fileLimit)
	defer cancel()
	family, err := (&tailing{on: o.on, path: path}).siblings(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the rotated files of %s: %w", path, bare(err))
	}
	for _, s := range family {
		if !s.mtime.Before(since) {
			found = append(found, LogFile{s.path, s.size})
		}
	}
	return found, nil
}
