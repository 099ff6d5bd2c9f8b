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

// The tables that validate config values must match the definitions that Kafka prints.
func TestConfigTables_MatchKafka(t *testing.T) {
	nightly(t)
	t.Parallel()
	checkConfigTable(t, "3.9.2", configdef.Table())
	checkConfigTable(t, "4.1.1", configdef.Table4())
}

func checkConfigTable(t *testing.T, version, ours string) {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), version, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	java := findJava(t)
	output, err := exec.CommandContext(t.Context(), java, "-cp", filepath.Join(jars.Home, "libs", "*"), "../../internal/kafka/configdef/testdata/Settings.java").Output()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	if diff := cmp.Diff(string(output), ours); diff != "" {
		t.Errorf("the table for %s in internal/kafka/configdef differs (-Kafka +table); update it to match Kafka:\n%s", version, diff)
	}
}
