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
var number string

// commit is put in by make, as git describe tells it: Go notes none in a linked
// worktree, and where GOFLAGS forbids it.
var commit string

// Build is one built program. Its JSON is for scripts and stays as it is.
type Build struct {
	Release string  `json:"release"`
	Commit  *string `json:"commit"`  // null when it was built outside a checkout, or with -buildvcs=false
	Changed bool    `json:"changed"` // files differed from that commit
	Go      string  `json:"go"`
}

// Current is the running program.
func Current() Build {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{GoVersion: "go unknown"}
	}
	return of(info)
}

func of(info *debug.BuildInfo) Build {
	b := Build{Release: strings.TrimSpace(number), Go: info.GoVersion}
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
