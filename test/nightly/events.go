package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// event is a line of go test -json.
type event struct{ Action, Package, Test, Output string }

// report is what the events say about the top-level tests.
type report struct {
	passed, failed map[string]bool
	// explained has the packages with a failed test, and completed those that ran all their tests.
	explained, completed map[string]bool
	// aborted: a package failed in another way, such as a panic, so some tests may not have run.
	aborted bool
	raced   bool
}

// follow prints the output of the events, and any other line as it is.
func follow(events io.Reader, out io.Writer) (*report, error) {
	r := &report{passed: map[string]bool{}, failed: map[string]bool{}, explained: map[string]bool{}, completed: map[string]bool{}}
	lines := bufio.NewReader(events)
	for current := ""; ; {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) != nil {
			e.Output = string(line)
		}
		r.add(e)
		if e.Output != "" && !isRoutine(e) {
			if e.Test != "" && e.Test != current && !strings.HasPrefix(e.Output, "--- ") {
				fmt.Fprintln(out, "=== NAME ", e.Test) // as go test -v does for parallel tests
			}
			current = e.Test
			fmt.Fprint(out, e.Output)
		}
		if errors.Is(err, io.EOF) {
			return r, nil
		}
		if err != nil {
			return r, err
		}
	}
}

// isRoutine recognizes the lines of which a suite can print tens of thousands.
func isRoutine(e event) bool {
	passedSubtest := strings.Contains(e.Test, "/") && strings.HasPrefix(strings.TrimSpace(e.Output), "--- PASS: ")
	return passedSubtest || e.Test != "" && strings.HasPrefix(e.Output, "=== ")
}

func (r *report) add(e event) {
	switch {
	case strings.Contains(e.Output, "WARNING: DATA RACE"):
		r.raced = true
	case strings.Contains(e.Test, "/"):
	case e.Test == "" && e.Output == "FAIL\n":
		r.completed[e.Package] = true
	case e.Test == "" && e.Action == "fail":
		r.aborted = r.aborted || !r.completed[e.Package] || !r.explained[e.Package]
	case e.Action == "fail":
		r.failed[e.Test], r.explained[e.Package] = true, true
	case e.Test != "" && e.Action == "pass":
		r.passed[e.Test] = true
	}
}

// notPassed returns the tests that remain to pass. That includes an expected test that was skipped
// or no longer exists, although go test then succeeds.
func (r *report) notPassed(expected []string) []string {
	if len(expected) == 0 && !r.aborted {
		return slices.Sorted(maps.Keys(r.failed))
	}
	return slices.DeleteFunc(slices.Clone(expected), func(name string) bool { return r.passed[name] && !r.failed[name] })
}
