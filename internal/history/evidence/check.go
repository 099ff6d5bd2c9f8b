package evidence

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/datadir/schema"
)

// Checksum is the SHA-256 of a pack's SHA256SUMS, and so of the whole pack.
func Checksum(dir string) (string, error) {
	return fileSum(filepath.Join(dir, sumsFile))
}

func fileSum(path string) (string, error) {
	data, err := limit.EvidenceFile.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read the evidence pack: %w", err)
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:]), nil
}

// AlteredError is a pack that does not have the content it was written with.
type AlteredError struct {
	Dir  string
	What string
}

func (e *AlteredError) Error() string {
	return fmt.Sprintf("the evidence pack %s was altered: %s", e.Dir, e.What)
}

// Read reads a pack from its folder. One that lacks a listed file or
// differs by a byte is an *AlteredError that names the file.
func Read(dir string) (Pack, error) {
	listed, err := compare(dir)
	if err != nil {
		return Pack{}, err
	}
	return readVerified(dir, listed)
}

// readVerified reads a pack whose listed files have passed compare.
func readVerified(dir string, listed map[string]bool) (Pack, error) {
	var p Pack
	if !listed[packFile] {
		return p, &AlteredError{dir, sumsFile + " does not list " + packFile}
	}
	data, err := limit.EvidenceFile.ReadFile(filepath.Join(dir, packFile))
	if err != nil {
		return p, fmt.Errorf("read the evidence pack: %w", err)
	}
	if err := json.Unmarshal(data, &p); err != nil {
		return p, fmt.Errorf("read %s of the evidence pack %s: %w", packFile, dir, err)
	}
	p.decodeRecords()
	return p, nil
}

// decodeRecords passes each attempt's counts through the schema.
func (p Pack) decodeRecords() {
	for _, step := range p.Steps {
		for _, action := range step.Actions {
			for i, try := range action.Tries {
				action.Tries[i].Records = schema.Records(try.Records, try.Detail)
			}
		}
	}
}

// compare wants of every file that the checksums list just that content.
func compare(dir string) (listed map[string]bool, err error) {
	sums, err := limit.EvidenceFile.ReadFile(filepath.Join(dir, sumsFile))
	if err != nil {
		return nil, fmt.Errorf("read the evidence pack: %w", err)
	}
	if err := limit.EvidenceFiles.Check(bytes.Count(sums, []byte("\n"))); err != nil {
		return nil, fmt.Errorf("read the evidence pack: %s %w", sumsFile, err)
	}
	listed = map[string]bool{}
	for line := range strings.Lines(string(sums)) {
		want, name, ok := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		if !ok || !filepath.IsLocal(filepath.FromSlash(name)) {
			return nil, &AlteredError{dir, fmt.Sprintf("%.200q is not a valid line of %s", line, sumsFile)}
		}
		got, err := fileSum(filepath.Join(dir, filepath.FromSlash(name)))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, &AlteredError{dir, name + " is missing"}
		}
		if err != nil {
			return nil, err
		}
		if got != want {
			return nil, &AlteredError{dir, fmt.Sprintf("%s has SHA-256 %s, but %s lists %s", name, got, sumsFile, want)}
		}
		listed[name] = true
	}
	return listed, nil
}
