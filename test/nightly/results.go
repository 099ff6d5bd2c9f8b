package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"migrator/internal/base/atomicfile"
)

const resultsFile = "test/nightly/results.json"

// result is the last pass of a suite, and its last failure if that came later.
type result struct {
	Commit     string    `json:"commit,omitzero"`
	Passed     time.Time `json:"passed,omitzero"`
	Seconds    int       `json:"seconds,omitzero"`
	CPUSeconds int       `json:"cpu_seconds,omitzero"`
	Failed     time.Time `json:"failed,omitzero"`
	// Definition identifies what the suite consisted of, so that an added test makes the pass outdated.
	Definition string `json:"definition,omitzero"`
}

// lastRun is zero for a suite that has never run.
func (r result) lastRun() time.Time {
	if r.Failed.After(r.Passed) {
		return r.Failed
	}
	return r.Passed
}

func (s suite) fingerprint() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", s.Package, s.Tests, s.Run))
	return fmt.Sprintf("%x", sum[:4])
}

func loadResults(root string) (map[string]result, error) {
	results := map[string]result{}
	text, err := os.ReadFile(filepath.Join(root, resultsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return results, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &results)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w; restore it with git", resultsFile, err)
	}
	return results, nil
}

// updating serializes the results of suites that end together.
var updating sync.Mutex

// updateResult reads the file again first, so that it keeps what another run has written meanwhile.
func updateResult(root, name string, update func(*result)) error {
	updating.Lock()
	defer updating.Unlock()
	results, err := loadResults(root)
	if err != nil {
		return err
	}
	r := results[name]
	update(&r)
	results[name] = r
	text, err := json.MarshalIndent(results, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(root, resultsFile), append(text, '\n'), 0o644)
}
