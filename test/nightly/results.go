package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/atomicfile"
)

const (
	releasedResults = "test/nightly/results.json"
	localResults    = ".lab/results.json" // git ignores it
)

// measurement describes one run of a whole suite.
type measurement struct {
	Commit     string `json:"commit,omitzero"`
	Seconds    int    `json:"seconds,omitzero"`
	CPUSeconds int    `json:"cpu_seconds,omitzero"`
	// Definition identifies what the suite consisted of, so that an added test makes the pass outdated.
	Definition string `json:"definition,omitzero"`
	// Fix is the later commit on which the tests that had failed on Commit were repeated.
	Fix string `json:"fix,omitzero"`
	// Flaky lists the tests that failed, and then passed on the same commit.
	Flaky []string `json:"flaky,omitempty"`
}

// result is the last pass of a suite, and its last failure if that came later.
type result struct {
	measurement
	Passed time.Time `json:"passed,omitzero"`
	Failed time.Time `json:"failed,omitzero"`
	// FailedRun becomes the last pass once FailedTests have passed. Without them, the whole suite must run.
	FailedRun   measurement `json:"failed_run,omitzero"`
	FailedTests []string    `json:"failed_tests,omitempty"`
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

// loadResults returns the newer of each suite's released and local results.
func loadResults(root string) (map[string]result, error) {
	results, err := readResults(root, releasedResults)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; restore it with git", releasedResults, err)
	}
	local, err := readResults(root, localResults)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; correct or delete it", localResults, err)
	}
	for name, r := range local {
		if !r.lastRun().Before(results[name].lastRun()) {
			results[name] = r
		}
	}
	return results, nil
}

func readResults(root, file string) (map[string]result, error) {
	results := map[string]result{}
	text, err := os.ReadFile(filepath.Join(root, file))
	if errors.Is(err, fs.ErrNotExist) {
		return results, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &results)
	}
	return results, err
}

func writeResults(root, file string, results map[string]result) error {
	path := filepath.Join(root, file)
	text, err := json.MarshalIndent(results, "", "  ")
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o755)); err != nil {
		return err
	}
	return atomicfile.Write(path, append(text, '\n'), 0o644)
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
	return writeResults(root, localResults, results)
}

// publish writes the results that are committed with a release. It also writes those of an
// incomplete run, so that another host can continue it.
func publish(root string, states []state) error {
	results := map[string]result{}
	var missing []string
	for _, s := range states {
		if results[s.Name] = s.result; s.beforeCandidate || s.whyUnproven() != "" {
			missing = append(missing, s.Name)
		}
	}
	if err := writeResults(root, releasedResults, results); err != nil {
		return err
	}
	if len(missing) > 0 {
		return fmt.Errorf("not every suite has passed since the candidate in %s; run `make nightly SUITE=%q`", suitesFile, strings.Join(missing, " "))
	}
	return nil
}
