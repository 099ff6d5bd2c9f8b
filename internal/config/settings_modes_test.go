package config_test

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

func TestSettings_ModesSelectTheValue(t *testing.T) {
	parse := func(defaults, settings string) (config.File, error) {
		text := withKafka(t, `bootstrap: ["b1:9092"]`)
		text = strings.Replace(text, defaults+":\n", defaults+":\n      settings: ["+settings+"]\n", 1)
		return config.Parse("f.yaml", []byte(text))
	}
	f, err := parse("broker_defaults", "{key: a, value: 1, modes: [zk-migrating]}, {key: a, value: 2, modes: kraft}")
	if err != nil {
		t.Fatal(err)
	}
	for mode, want := range map[cluster.Mode]string{cluster.ZKMigrating: "1", cluster.KRaft: "2"} {
		if got := f.Migrations[0].Nodes[0].SettingsIn(mode); len(got) != 1 || got[0].Value != want {
			t.Errorf("in mode %s: %+v", mode, got)
		}
	}
	for settings, want := range map[string]string{
		"{key: a, value: 1, modes: [zk-migrating]}":              "list it again with modes: [kraft]",
		"{key: a, value: 1, modes: [hybrid]}":                    "use zk-migrating or kraft",
		"{key: a, value: 1}, {key: a, value: 2, modes: [kraft]}": "a is set twice",
	} {
		if _, err := parse("broker_defaults", settings); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", settings, err)
		}
	}
	if _, err := parse("controller_defaults", "{key: a, value: 1, modes: [kraft]}"); err == nil || !strings.Contains(err.Error(), "only to brokers") {
		t.Errorf("on a controller: %v", err)
	}
}
