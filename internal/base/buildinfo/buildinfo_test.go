package buildinfo

import (
	"runtime/debug"
	"testing"
)

func TestBuild_ReportsReleaseAndCommit(t *testing.T) {
	releaseNumber = "1.2.3\n"
	revision := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}
	for _, c := range []struct {
		name       string
		makeCommit string
		settings   []debug.BuildSetting
		want       string
	}{
		{"a clean checkout", "", []debug.BuildSetting{revision, {Key: "vcs.modified", Value: "false"}}, "1.2.3 (commit 0123456789ab, go1.26.8)"},
		{"a checkout with changes", "", []debug.BuildSetting{revision, {Key: "vcs.modified", Value: "true"}}, "1.2.3 (commit 0123456789ab with changes, go1.26.8)"},
		{"a linked worktree", revision.Value, nil, "1.2.3 (commit 0123456789ab, go1.26.8)"},
		{"a linked worktree with changes", revision.Value + "-dirty", nil, "1.2.3 (commit 0123456789ab with changes, go1.26.8)"},
		{"sources without git", "", nil, "1.2.3 (commit unknown, go1.26.8)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			commit = c.makeCommit
			if got := fromBuildInfo(&debug.BuildInfo{GoVersion: "go1.26.8", Settings: c.settings}).String(); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
