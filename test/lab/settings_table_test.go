package lab_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/release"
	"migrator/internal/rehearse/lab"
)

// The tables that validate config values must match the definitions that Kafka prints.
func TestConfigTables_MatchKafka(t *testing.T) {
	nightly(t)
	t.Parallel()
	checkConfigTable(t, "3.9.2", configdef.Table())
	checkConfigTable(t, "4.1.1", configdef.Table4())
	if diff := cmp.Diff(strings.Fields(runGenerator(t, "3.9.2", "Synonyms.java")), configdef.TopicDefaults()); diff != "" {
		t.Errorf("the topic defaults in internal/kafka/configdef differ (-Kafka +table):\n%s", diff)
	}
	if newest := generateConfigTable(t, release.Newest); !strings.Contains(newest, "broker\tnum.io.threads\tINT\t1\t\t\tdynamic\t") {
		t.Errorf("the generator does not work with Kafka %s:\n%s", release.Newest, newest)
	}
}

func checkConfigTable(t *testing.T, version, ours string) {
	t.Helper()
	if diff := cmp.Diff(generateConfigTable(t, version), ours); diff != "" {
		t.Errorf("the table for %s in internal/kafka/configdef differs (-Kafka +table); update it to match Kafka:\n%s", version, diff)
	}
}

func generateConfigTable(t *testing.T, version string) string {
	t.Helper()
	return runGenerator(t, version, "Settings.java")
}

func runGenerator(t *testing.T, version, program string) string {
	t.Helper()
	jars, err := lab.EnsureJars(t.Context(), version, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	java := findJava(t)
	source := "../../internal/kafka/configdef/testdata/" + program
	output, err := exec.CommandContext(t.Context(), java, "-cp", filepath.Join(jars.Home, "libs", "*"), source).Output()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return string(output)
}
