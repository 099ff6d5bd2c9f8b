// Package buildinfo reports the version of this binary. The version number is stored
// only in the file RELEASE; the rest comes from the Go build information.
package buildinfo

import (
	_ "embed" // the number is part of every build, however it is made
	"fmt"
	"runtime/debug"
	"strings"
)

//go:embed RELEASE
var releaseNumber string

// commit is set by make from git describe. Go records no commit in a linked worktree, or if GOFLAGS
// disables VCS stamping.
var commit string

// Build describes a binary. Its JSON form is a stable interface for scripts.
type Build struct {
	Release string  `json:"release"`
	Commit  *string `json:"commit"`  // null when it was built outside a checkout, or with -buildvcs=false
	Changed bool    `json:"changed"` // the working tree had uncommitted changes
	Go      string  `json:"go"`
}

// Current describes the running binary.
func Current() Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{GoVersion: "go unknown"}
	}
	return fromBuildInfo(info)
}

func fromBuildInfo(info *debug.BuildInfo) Build {
	b := Build{Release: strings.TrimSpace(releaseNumber), Go: info.GoVersion}
	if revision, changed := strings.CutSuffix(commit, "-dirty"); revision != "" {
		b.Commit, b.Changed = &revision, changed
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Commit = &s.Value
		case "vcs.modified":
			b.Changed = s.Value == "true"
		}
	}
	return b
}

func (b Build) String() string {
	commit := "commit unknown"
	if b.Commit != nil {
		commit = "commit " + (*b.Commit)[:min(len(*b.Commit), 12)]
	}
	if b.Changed {
		commit += " with changes"
	}
	return fmt.Sprintf("%s (%s, %s)", b.Release, commit, b.Go)
}
