package config_test

import (
	"maps"
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestParse_MergesAnchorsIntoSettings(t *testing.T) {
	m := mustParse(t, editMinimal(t,
		"migrations:\n", "x-a: &a {num.io.threads: 4, num.partitions: 2}\nx-b: &b {<<: *a, log.retention.hours: 9}\nmigrations:\n",
		"    broker_defaults:\n", "    broker_defaults:\n      settings: {<<: *b, num.partitions: 6}\n"))
	broker := m.Nodes[0]
	got := map[string]string{}
	for _, s := range broker.Settings {
		got[s.Key] += s.Value
	}
	if want := map[string]string{"num.io.threads": "4", "num.partitions": "6", "log.retention.hours": "9"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestParse_WarnsOfAMetadataLogOutsideLogDirs(t *testing.T) {
	f, err := config.Parse("f", []byte(editMinimal(t, "- {id: 3001", "- {id: 3001, settings: {log.dirs: /lab/data-3001, metadata.log.dir: /fast}")))
	if err != nil || len(f.Warnings) != 1 || !strings.Contains(f.Warnings[0].In("f"), "/fast") {
		t.Errorf("%v, %v", f.Warnings, err)
	}
}
