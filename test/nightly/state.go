package main

import (
	"cmp"
	"fmt"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"
)

// state is a suite with what is known about it in this checkout.
type state struct {
	suite
	result
	// outdated is why its last pass does not hold for the working tree. It is empty if it does.
	outdated string
	// unchanged: no file at all has changed since its last pass.
	unchanged bool
	// beforeCandidate: its last pass lacks the release candidate's commit, or that is unknown.
	beforeCandidate bool
	// lacksFix: its last pass needed a commit that this branch does not have.
	lacksFix bool
	// only limits the next run to these tests.
	only []string
}

// unknownCost is the limit that every suite is meant to keep.
const unknownCost = 40 * time.Minute

func (s state) cost() time.Duration {
	if s.Passed.IsZero() {
		return unknownCost
	}
	if s.Background { // its elapsed time depends on what ran beside it
		return time.Duration(min(s.Seconds, s.CPUSeconds/runtime.NumCPU())) * time.Second
	}
	return time.Duration(s.Seconds) * time.Second
}

func loadStates(root string) ([]state, error) {
	suites, err := loadSuites(root)
	if err != nil {
		return nil, err
	}
	results, err := loadResults(root)
	if err != nil {
		return nil, err
	}
	var states []state
	for _, s := range suites {
		states = append(states, stateOf(root, s, results[s.Name]))
	}
	return states, nil
}

// stalestFirst orders outdated suites before the others, and then by their last run. A suite that
// has just failed therefore does not hold up the rest.
func stalestFirst(a, b state) int {
	rank := map[bool]int{true: 0, false: 1}
	return cmp.Or(rank[a.outdated != ""]-rank[b.outdated != ""], a.lastRun().Compare(b.lastRun()))
}

// whyUnproven says why the suite has no valid pass on any commit, or returns "".
func (s state) whyUnproven() string {
	switch {
	case !s.Failed.IsZero():
		return "its last run failed"
	case s.Passed.IsZero():
		return "it has no recorded pass"
	case s.Definition != s.fingerprint():
		return "its tests have changed"
	case s.lacksFix:
		return "the fix of its last failure is not on this branch"
	}
	return ""
}

func stateOf(root string, s suite, r result) state {
	st := state{suite: s, result: r, lacksFix: r.Fix != "" && !hasCommit(root, "HEAD", r.Fix)}
	changed, err := changedSince(root, r.Commit)
	st.beforeCandidate = err != nil || s.candidate != "" && !hasCommit(root, r.Commit, s.candidate)
	switch file := s.firstAffecting(root, changed); {
	case st.whyUnproven() != "":
		st.outdated = st.whyUnproven()
	case err != nil:
		st.outdated = "its commit is not in this clone"
	case st.beforeCandidate:
		st.outdated = "its pass precedes the release candidate"
	case file != "":
		st.outdated = file + " has changed"
	default:
		st.unchanged = len(changed) == 0
	}
	return st
}

// hasCommit reports whether tip contains the commit, or its amended or rebased form, which keeps
// the author and the date.
func hasCommit(root, tip, commit string) bool {
	const format = "--format=%at %ae"
	missing, err := git(root, "log", format, "--end-of-options", tip+".."+commit)
	if err != nil || missing == "" {
		return err == nil
	}
	newest, _, _ := strings.Cut(missing, "\n")
	rewritten, err := git(root, "log", format, "--end-of-options", commit+".."+tip)
	return err == nil && slices.Contains(strings.Split(rewritten, "\n"), newest)
}

// changedSince lists the files of the working tree that differ from a commit, apart from the results.
func changedSince(root, commit string) ([]string, error) {
	tracked, err := git(root, "diff", "--name-only", "--no-renames", "-z", "--end-of-options", commit, "--")
	if err != nil {
		return nil, err
	}
	untracked, err := git(root, "ls-files", "--others", "--exclude-standard", "-z")
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(strings.Split(tracked+untracked, "\x00"), func(file string) bool { return file == "" || file == releasedResults }), nil
}

func git(root string, args ...string) (string, error) {
	cmd := exec.Command("git", args...)
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = root, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}
