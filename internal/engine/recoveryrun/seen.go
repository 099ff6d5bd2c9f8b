package recoveryrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"migrator/internal/quorum/recovery"
	"migrator/internal/remote"
)

// SeenFile holds the notes of `quorum watch`.
func SeenFile(dir string) string { return filepath.Join(dir, "seen.json") }

// SaveSeen notes how far a quorum has committed, so that a later recovery can prove a loss.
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

// LastSeen is what KeepSeen noted, or nil.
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
