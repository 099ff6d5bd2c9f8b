package rehearse

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A user must be able to repeat the command after installing Java, which requires an empty output
// directory.
func TestRun_MissingJavaLeavesOutputDirectoryReusable(t *testing.T) {
	jars := t.TempDir()
	if err := os.MkdirAll(filepath.Join(jars, "kafka-3.9.2"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(jars, "kafka-3.9.2", "complete"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("MIGRATOR_LAB_JARS", jars)
	t.Setenv("JAVA_HOME", filepath.Join(jars, "nowhere"))
	o := Defaults()
	o.Out, o.Stdout, o.Stderr = t.TempDir(), logTo{t}, logTo{t}
	for range 2 {
		if err := Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), "Java 17 or later, which") {
			t.Fatalf("got %v", err)
		}
	}
}
