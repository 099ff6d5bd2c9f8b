package manual

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"migrator/internal/config"
)

// baseMigration is a minimal migration into which the manual's snippets are merged.
const baseMigration = `
name: small
zookeeper: {connect: "zk1:2181"}
kafka: {version: 3.9.2, bootstrap: ["b1:9092"]}
broker_defaults:
  access: {kind: local}
  properties: "/etc/kafka/{id}.properties"
  logs: none
  log_dirs: ["/var/lib/kafka/{id}"]
  commands: {format: [format], start: [start], stop: [stop], running: [running], kill: [kill]}
controller_defaults:
  access: {kind: local}
  properties: "/etc/kafka/{id}.properties"
  logs: none
  log_dirs: ["/var/lib/kafka/{id}"]
  commands: {format: [format], start: [start], stop: [stop], running: [running], kill: [kill]}
brokers: [{id: 1, host: b1}]
controllers: [{id: 3001, host: c1}, {id: 3002, host: c2}, {id: 3003, host: c3}]
`

// A yaml block contains a complete migrations.yaml, migration keys or node keys. A block tagged
// "yaml FILE" belongs to another program and is skipped.
func TestYAMLExamples_AreValid(t *testing.T) {
	checked := 0
	for _, p := range pages(t) {
		for _, b := range p.Blocks {
			if b.Kind != "yaml" {
				continue
			}
			for _, snippet := range splitAlternatives(b.Text) {
				checked++
				file, err := embedSnippet(snippet)
				if err == nil {
					_, err = config.Parse("migrations.yaml", file)
				}
				if err != nil {
					t.Errorf("%s: migrator rejects this block (if it belongs to another program, add its file name after ```yaml):\n%s\n%v", p.At(b.Line), snippet, err)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no page has a YAML block")
	}
}

func TestFleetExample_IsValid(t *testing.T) {
	file, err := os.ReadFile(root + "/docs/examples/fleet.yaml")
	if err == nil {
		_, err = config.Parse("fleet.yaml", file)
	}
	if err != nil {
		t.Fatal(err)
	}
}

var topKey = regexp.MustCompile(`^(\w+):`)

// splitAlternatives splits a block wherever a top-level key repeats.
func splitAlternatives(block string) []string {
	var out []string
	var snippet strings.Builder
	seen := map[string]bool{}
	for line := range strings.Lines(block) {
		if m := topKey.FindStringSubmatch(line); m != nil {
			if seen[m[1]] {
				out = append(out, snippet.String())
				snippet.Reset()
				clear(seen)
			}
			seen[m[1]] = true
		}
		snippet.WriteString(line)
	}
	return append(out, snippet.String())
}

// embedSnippet merges a snippet into a complete migrations.yaml.
func embedSnippet(snippet string) ([]byte, error) {
	var overrides, migration map[string]any
	if err := yaml.Unmarshal([]byte(snippet), &overrides); err != nil {
		return nil, err
	}
	if err := yaml.Unmarshal([]byte(baseMigration), &migration); err != nil {
		return nil, err
	}
	file := map[string]any{"migrations": []any{migration}}
	for key, value := range overrides {
		switch {
		case key == "migrations" || key == "service":
			file[key] = value
		case isNodeKey(key):
			merge(migration, "broker_defaults", map[string]any{key: value})
			merge(migration, "controller_defaults", map[string]any{key: value})
		default:
			merge(migration, key, value)
		}
	}
	return yaml.Marshal(file)
}

// isNodeKey reports whether a key belongs to a node instead of a migration.
func isNodeKey(key string) bool {
	for _, s := range config.KeySections() {
		for _, k := range s.Keys {
			if k.Path == "broker_defaults."+key {
				return true
			}
		}
	}
	return false
}

// merge sets a key and merges nested maps recursively. It replaces access entirely, because each
// access kind has its own keys.
func merge(into map[string]any, key string, value any) {
	existing, existingIsMap := into[key].(map[string]any)
	overrides, valueIsMap := value.(map[string]any)
	if !existingIsMap || !valueIsMap || key == "access" {
		into[key] = value
		return
	}
	for k, v := range overrides {
		merge(existing, k, v)
	}
}
