package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An added cluster moves the lines of the others, which is no change to them.
func TestChanges_IgnoresWhereAMigrationIsWritten(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.good.yaml")
	compared := 0
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		before, err := Parse(path, text)
		if err != nil {
			continue // it needs files or variables that its own test provides
		}
		after, err := Parse(path, []byte(strings.Replace(string(text), "migrations:", "\n\nmigrations:", 1)))
		if err != nil {
			t.Fatal(err)
		}
		for i, m := range before.Migrations {
			other := after.Migrations[i]
			if compared++; len(m.Changes(other)) > 0 {
				t.Errorf("%s: %s differs from itself", path, m.Name)
			}
			if other.Nodes[0].Host += "x"; len(m.Changes(other)) == 0 {
				t.Errorf("%s: another host is no change", path)
			}
		}
	}
	if compared == 0 {
		t.Fatal("no migration was compared")
	}
}
