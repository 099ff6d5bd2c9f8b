package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestPurge_ReportsWhatItDeletes(t *testing.T) {
	system := t.TempDir()
	if err := os.MkdirAll(filepath.Join(system, "var/lib/migrator"), 0o700); err != nil {
		t.Fatal(err)
	}
	// The test reads the script itself, so that Go's test cache notices a change.
	script, err := os.ReadFile("../../deploy/package/removed.sh")
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", string(script), "postrm", "purge")
	cmd.Env = append(os.Environ(), "DPKG_ROOT="+system)
	out, err := cmd.CombinedOutput()
	for _, want := range []string{"deleting /var/lib/migrator: journals", "purged /etc/migrator/migrations.yaml"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Errorf("got %q, %v, want %q", out, err, want)
		}
	}
}
