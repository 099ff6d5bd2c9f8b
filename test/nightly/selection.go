package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/lists"
)

// selection is which suites to run or to list. Each field narrows it.
type selection struct {
	names, groups []string // all if both are empty
	affected      bool     // only those that are due
	failed        bool     // only the tests that failed in the last run
	since         string   // the commit on which a change is based
	files         []string // or the files and directories of a change
	budget        time.Duration
}

// choose keeps the order of the names, or else that of the states.
func (sel selection) choose(root string, states []state) ([]state, error) {
	named, err := sel.named(states)
	if err != nil {
		return nil, err
	}
	base, changed, err := sel.change(root)
	if err != nil {
		return nil, err
	}
	hasChange := sel.since != "" || len(sel.files) > 0
	var chosen []state
	for _, s := range named {
		if base != "" && s.passedAfter(root, base) {
			s.outdated = "" // once is enough for a change
		}
		switch {
		case hasChange && s.firstAffecting(root, changed) == "":
		case sel.affected && !s.isDue(), sel.budget > 0 && s.unchanged, sel.failed && s.Failed.IsZero():
		default:
			if sel.failed && s.FailedRun.Definition == s.fingerprint() && hasCommit(root, "HEAD", cmp.Or(s.FailedRun.Fix, s.FailedRun.Commit)) {
				s.only = s.FailedTests
			}
			chosen = append(chosen, s)
		}
	}
	return chosen, nil
}

func (sel selection) named(states []state) (chosen []state, err error) {
	if len(sel.names)+len(sel.groups) == 0 {
		return states, nil
	}
	names := slices.Clone(sel.names)
	for _, name := range sel.groups {
		i := slices.IndexFunc(states, func(s state) bool { return s.group.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown group %q; `make suites` lists them", name)
		}
		names = append(names, lists.Without(states[i].group.Suites, names)...)
	}
	for _, name := range names {
		i := slices.IndexFunc(states, func(s state) bool { return s.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown suite %q; `make suites` lists them", name)
		}
		chosen = append(chosen, states[i])
	}
	return chosen, nil
}

// change returns the files of the selected change, and its base if it has one.
func (sel selection) change(root string) (base string, files []string, err error) {
	if sel.since != "" {
		if base, err = git(root, "merge-base", "--end-of-options", sel.since, "HEAD"); err != nil {
			return "", nil, fmt.Errorf("SINCE must name the commit or branch on which your change is based, and a shallow clone needs `git fetch --unshallow`: %w", err)
		}
		if files, err = changedSince(root, base); err != nil {
			return "", nil, err
		}
		if len(files) == 0 {
			return "", nil, fmt.Errorf("nothing has changed since %s; set SINCE to the commit before your change", sel.since)
		}
	}
	for _, path := range sel.files {
		found, err := git(root, "ls-files", "--cached", "--others", "--exclude-standard", "-z", "--", strings.TrimSuffix(path, "/..."))
		if err != nil || found == "" {
			return "", nil, errors.Join(fmt.Errorf("FILES: %q is not in the repository; give a path from its root", path), err)
		}
		files = append(files, strings.Split(strings.TrimSuffix(found, "\x00"), "\x00")...)
	}
	return base, files, nil
}

func (s state) isDue() bool {
	return s.outdated != "" && (s.group.Tier != releaseTier || s.beforeCandidate)
}

// passedAfter reports whether the suite passed on a commit between base and HEAD that already had
// a part of the change that affects it.
func (s state) passedAfter(root, base string) bool {
	inChange := hasCommit(root, "HEAD", s.Commit) && !hasCommit(root, base, s.Commit)
	if s.whyUnproven() != "" || !inChange {
		return false
	}
	tested, err := git(root, "diff", "--name-only", "--no-renames", "-z", base+"..."+s.Commit, "--")
	return err == nil && s.firstAffecting(root, strings.Split(tested, "\x00")) != ""
}
