package install_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"migrator/test/testcmd"
)

func TestRevision_IncreasesWithEachCommit(t *testing.T) {
	script, err := filepath.Abs("../../deploy/package/revision.sh")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("PACKAGE_REVISION", "")
	testcmd.Run(t, "git", "init")
	testcmd.Run(t, "mkdir", "-p", "internal/base/buildinfo")
	for _, want := range []string{"1.0.0-1", "1.0.0-2", "1.0.0-3", "1.0.1-1"} {
		version, _, _ := strings.Cut(want, "-")
		write(t, "internal/base/buildinfo/RELEASE", version)
		testcmd.Run(t, "git", "add", ".")
		testcmd.Run(t, "git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--no-gpg-sign", "--allow-empty", "-m", want)
		if got := version + "-" + strings.TrimSpace(testcmd.Run(t, "sh", script)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	testcmd.Run(t, "git", "clone", "--depth=1", "file://"+dir, "shallow")
	t.Chdir("shallow")
	if out, err := exec.CommandContext(t.Context(), "sh", script).CombinedOutput(); err == nil || !strings.Contains(string(out), "PACKAGE_REVISION") {
		t.Errorf("a shallow clone: %v: %s", err, out)
	}
}
