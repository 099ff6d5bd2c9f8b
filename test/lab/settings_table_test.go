package lab_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/configdef"
	"migrator/internal/rehearse/lab"
)

// TestTheSettingsAreKafkasOwn: the table that values are judged by is what Kafka
// itself prints.
func TestTheSettingsAreKafkasOwn(t *testing.T) {
	nightly(t)
	t.Parallel()
	sameTable(t, "3.9.2", configdef.Table())
	sameTable(t, "4.1.1", configdef.Table4())
}

func sameTable(t *testing.T, version, ours string) {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), version, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	java, err := lab.FindJava(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	said, err := exec.CommandContext(t.Context(), java, "-cp", filepath.Join(jars.Home, "libs", "*"), "../../internal/kafka/configdef/testdata/Settings.java").Output()
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	if diff := cmp.Diff(string(said), ours); diff != "" {
		t.Errorf("the table of %s in internal/kafka/configdef (-Kafka's +ours); put Kafka's lines there:\n%s", version, diff)
	}
}
