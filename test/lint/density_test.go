// Package lint limits the length and the conditions of the lines of Go code that were added or
// changed after release 1.2.0.
package lint

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"migrator/test/testcmd"
)

const (
	maxLength    = 140
	maxOperators = 2
	longString   = 40 // a string of this many characters does not count toward maxLength

	baselineCommit = "9467a68b"
	// baselineFile has a hash of each line of baselineCommit that exceeds a limit. Unlike a diff, it
	// follows a line that moves, and it works in a shallow clone and in a source archive.
	baselineFile = "testdata/baseline.txt"
)

var update = flag.Bool("update", false, "write "+baselineFile+" from commit "+baselineCommit+"; needs a full clone")

func TestDensity_OfAddedAndChangedLines(t *testing.T) {
	if *update {
		writeBaseline(t)
	}
	baseline, err := os.ReadFile(baselineFile)
	if err != nil {
		t.Fatal(err)
	}
	dense, err := scanTree(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range withoutBaseline(dense, strings.Fields(string(baseline))) {
		t.Error(line)
	}
}

func writeBaseline(t *testing.T) {
	t.Helper()
	dense, err := scanTree(os.DirFS(testcmd.Export(t, baselineCommit)))
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(hashes(dense), "\n") + "\n"
	if err := os.WriteFile(baselineFile, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// denseLine is a line that exceeds at least one limit.
type denseLine struct {
	file     string
	number   int
	hash     string
	problems []string
}

func (l denseLine) String() string {
	return fmt.Sprintf("%s:%d: %s", l.file, l.number, strings.Join(l.problems, "; "))
}

func hashes(lines []denseLine) []string {
	var out []string
	for _, line := range lines {
		out = append(out, line.hash)
	}
	slices.Sort(out)
	return out
}

// withoutBaseline lets each hash excuse one line, so that a copy of an old line is reported.
func withoutBaseline(lines []denseLine, baseline []string) []denseLine {
	unused := map[string]int{}
	for _, hash := range baseline {
		unused[hash]++
	}
	var out []denseLine
	for _, line := range lines {
		if unused[line.hash]--; unused[line.hash] < 0 {
			out = append(out, line)
		}
	}
	return out
}

// scanTree scans every Go file outside of hidden directories.
func scanTree(tree fs.FS) ([]denseLine, error) {
	if _, err := fs.Stat(tree, "go.mod"); err != nil {
		return nil, fmt.Errorf("the directory is not the root of the module: %w", err)
	}
	var out []denseLine
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), ".") && name != ".":
			return fs.SkipDir
		case entry.IsDir() || path.Ext(name) != ".go":
			return nil
		}
		source, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		dense, err := scanFile(name, source)
		out = append(out, dense...)
		return err
	})
	return out, err
}

func scanFile(name string, source []byte) ([]denseLine, error) {
	operators, inLongStrings, err := countTokens(name, source)
	if err != nil {
		return nil, err
	}
	var out []denseLine
	for i, text := range strings.Split(string(source), "\n") {
		line := denseLine{file: name, number: i + 1}
		if length := utf8.RuneCountInString(text); length-inLongStrings[line.number] > maxLength {
			problem := fmt.Sprintf("the line has %d characters, and the limit is %d: break it, or give a part of it a name", length, maxLength)
			line.problems = append(line.problems, problem)
		}
		if count := operators[line.number]; count > maxOperators {
			problem := fmt.Sprintf("the line has %d && and ||, and the limit is %d: give a part of the condition a name", count, maxOperators)
			line.problems = append(line.problems, problem)
		}
		if line.problems != nil {
			// gofmt realigns a line when its neighbors change, so spacing is not part of the hash.
			line.hash = fmt.Sprintf("%.5x", sha256.Sum256([]byte(strings.Join(strings.Fields(text), " "))))
			out = append(out, line)
		}
	}
	return out, nil
}

// countTokens returns, by line number, the number of && and ||, and of the characters in long strings.
func countTokens(name string, source []byte) (operators, inLongStrings map[int]int, err error) {
	operators, inLongStrings = map[int]int{}, map[int]int{}
	file := token.NewFileSet().AddFile(name, -1, len(source))
	var problems scanner.ErrorList
	var s scanner.Scanner
	s.Init(file, source, problems.Add, 0)
	for {
		pos, kind, literal := s.Scan()
		number := file.PositionFor(pos, false).Line
		switch kind {
		case token.EOF:
			return operators, inLongStrings, problems.Err()
		case token.LAND, token.LOR:
			operators[number]++
		case token.STRING:
			for i, part := range strings.Split(literal, "\n") {
				if length := utf8.RuneCountInString(part); length >= longString {
					inLongStrings[number+i] += length
				}
			}
		}
	}
}
