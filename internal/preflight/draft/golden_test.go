package draft

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"migrator/internal/config"
)

var update = flag.Bool("update", false, "rewrite the expected files of testdata")

// TestDraftsOfRecordedClusters: testdata has what init saw of real clusters, with the
// texts of their units apart, and what it makes of them.
func TestDraftsOfRecordedClusters(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("no recorded cluster: %v", err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			archive, err := txtar.ParseFile(file)
			if err != nil {
				t.Fatal(err)
			}
			given := map[string]string{}
			for _, f := range archive.Files {
				given[f.Name] = string(f.Data)
			}
			c := recorded(t, given)
			text := YAML(c)
			made := map[string]string{"migrations.yaml": text}
			if name, unit, ok := ControllerUnit(c); ok {
				made[name] = unit
			}
			if _, err := config.Parse(file, []byte(filled(text))); err != nil {
				t.Errorf("it does not validate: %v", err)
			}
			if *update {
				rewrite(t, file, archive, made)
				return
			}
			for name := range given {
				if _, input := strings.CutPrefix(name, "seen/"); input {
					delete(given, name)
				}
			}
			if diff := cmp.Diff(given, made); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// recorded gives nodes and places the texts of their units, which stand in files.
func recorded(t *testing.T, given map[string]string) Cluster {
	t.Helper()
	var c Cluster
	if err := json.Unmarshal([]byte(given["seen/cluster.json"]), &c); err != nil {
		t.Fatal(err)
	}
	for i, b := range c.Brokers {
		if b.Node != nil && b.Node.Unit.Name != "" {
			c.Brokers[i].Node.Unit.Text = given["seen/broker.service"]
		}
	}
	for host, p := range c.Places {
		p.Unit.Text = given["seen/controller.service"]
		c.Places[host] = p
	}
	return c
}

func rewrite(t *testing.T, file string, archive *txtar.Archive, made map[string]string) {
	t.Helper()
	var kept []txtar.File
	for _, f := range archive.Files {
		if strings.HasPrefix(f.Name, "seen/") {
			kept = append(kept, f)
		}
	}
	kept = append(kept, txtar.File{Name: "migrations.yaml", Data: []byte(made["migrations.yaml"])})
	for name, text := range made {
		if name != "migrations.yaml" {
			kept = append(kept, txtar.File{Name: name, Data: []byte(text)})
		}
	}
	archive.Files = kept
	if err := os.WriteFile(file, txtar.Format(archive), 0o644); err != nil {
		t.Fatal(err)
	}
}
