package noderead

import (
	"bytes"
	"context"
	"fmt"

	"migrator/internal/base/sanitize"
	"migrator/internal/config/secrets"
	"migrator/internal/remote"
)

// lastBytes is how much of the end of a log file is read for display.
const lastBytes = 64 << 10

// LastLines are the newest lines of one log file.
type LastLines struct {
	Path  string   `json:"path"`
	Lines []string `json:"lines"` // oldest first, without secrets and control characters
}

// Last reads up to limit lines from the end of a node's log file.
func Last(ctx context.Context, n remote.Node, path string, limit int) (LastLines, error) {
	out := LastLines{Path: path, Lines: []string{}}
	data, err := readLastBytes(ctx, n, path, lastBytes)
	if err != nil {
		return out, err
	}
	lines := bytes.Split(bytes.TrimRight(data, "\n"), []byte("\n"))
	if len(lines) > limit {
		lines = lines[len(lines)-limit:]
	}
	for _, line := range bytes.Split([]byte(secrets.Redact(string(bytes.Join(lines, []byte("\n"))))), []byte("\n")) {
		out.Lines = append(out.Lines, sanitize.Truncate(string(line), 1000))
	}
	return out, nil
}

// readLastBytes returns the complete lines within the last size bytes of a file.
func readLastBytes(ctx context.Context, n remote.Node, path string, size int64) ([]byte, error) {
	end, err := n.Tail(ctx, path, remote.Cursor{FromEnd: true})
	if err != nil || end.Missing {
		return nil, logReadError(path, err)
	}
	from := end.Next
	from.Offset, from.Mark = max(0, from.Offset-size), ""
	tail, err := n.Tail(ctx, path, from)
	if err != nil {
		return nil, logReadError(path, err)
	}
	if from.Offset > 0 { // the read may have started in the middle of a line
		_, tail.Data, _ = bytes.Cut(tail.Data, []byte("\n"))
	}
	return tail.Data, nil
}

func logReadError(path string, err error) error {
	if err == nil {
		return fmt.Errorf("%s does not exist", path)
	}
	return fmt.Errorf("read the end of %s: %w", path, err)
}
