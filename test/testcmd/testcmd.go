// Package testcmd runs build tools for tests in the directories below test/.
package testcmd

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Run returns the combined output of a command, and fails the test if the command fails.
func Run(t testing.TB, name string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}

// Export returns a temporary directory with the source of a commit. It needs a full clone.
func Export(t *testing.T, commit string) string {
	t.Helper()
	archive, dir := filepath.Join(t.TempDir(), "source.tar"), t.TempDir()
	Run(t, "git", "-C", "../..", "archive", "--output", archive, commit)
	Run(t, "tar", "-x", "-f", archive, "-C", dir)
	return dir
}
