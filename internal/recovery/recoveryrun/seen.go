package recoveryrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"migrator/internal/recovery"
	"migrator/internal/remote"
)

// SeenFile returns the path of the state file of `quorum watch`.
func SeenFile(dir string) string { return filepath.Join(dir, "seen.json") }

// SaveSeen persists the quorum's committed offset, so that a later recovery can prove that metadata
// records were lost.
func SaveSeen(ctx context.Context, dir string, seen recovery.Seen) error {
	text, err := json.Marshal(seen)
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return err
	}
	return remote.NewLocal().Put(ctx, SeenFile(dir), text)
}

// LastSeen returns the state that SaveSeen wrote, or nil if there is none.
func LastSeen(dir string) (*recovery.Seen, error) {
	file := SeenFile(dir)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var seen recovery.Seen
	if err == nil {
		err = json.Unmarshal(text, &seen)
	}
	if err != nil {
		return nil, fmt.Errorf("%s, the state file of `quorum watch`: %w: delete that file to continue without it", file, err)
	}
	return &seen, nil
}
