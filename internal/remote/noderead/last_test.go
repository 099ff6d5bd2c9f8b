package noderead

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/remote"
)

func TestLast_ReturnsNewestLinesSanitized(t *testing.T) {
	path := filepath.Join(t.TempDir(), "server.log")
	var all strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&all, "[2027-01-02 03:04:05,678] INFO line %d of a broker\n", i)
	}
	all.WriteString("WARN ssl.keystore.password = hunter2\nERROR \x1b[2Jno space left on device\n")
	if err := os.WriteFile(path, []byte(all.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := Last(t.Context(), remote.NewLocal(), path, 100)
	if err != nil || len(got.Lines) != 100 {
		t.Fatalf("%d lines, %v", len(got.Lines), err)
	}
	if got.Lines[0] != "[2027-01-02 03:04:05,678] INFO line 4902 of a broker" {
		t.Errorf("begins with %q", got.Lines[0])
	}
	if end := strings.Join(got.Lines[98:], "\n"); strings.Contains(end, "hunter2") || strings.Contains(end, "\x1b") || !strings.HasSuffix(end, "no space left on device") {
		t.Errorf("ends with %q", end)
	}
	if _, err := Last(t.Context(), remote.NewLocal(), path+"x", 100); err == nil || !strings.Contains(err.Error(), "does not exist") {
		t.Errorf("a missing file: %v", err)
	}
}
