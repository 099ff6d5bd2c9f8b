package config_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
)

func numberedLines(format string, count int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, format+"\n", i)
	}
	return b.String()
}

func TestParse_NamesTheExceededLimit(t *testing.T) {
	huge := filepath.Join(t.TempDir(), "huge")
	if err := errors.Join(os.WriteFile(huge, nil, 0o600), os.Truncate(huge, 4<<30)); err != nil {
		t.Fatal(err)
	}
	repeat := strings.Repeat
	for name, c := range map[string]struct{ text, limit string }{
		"nested lists":       {"migrations: " + repeat("[", 60_000) + repeat("]", 60_000), "64 levels"},
		"nested block lists": {repeat("- ", 1000), "64 levels"},
		"nested mappings":    {repeat("{a: ", 1000), "64 levels"},
		"nested by tags":     {repeat("a: !t\n", 1000), "64 levels"},
		"nested by dashes":   {repeat("-\na:\n", 1000), "64 levels"},
		"tags":               {"a: " + repeat("!t ", 10_001), "10000 occurrences"},
		"empty values":       {repeat("a:\n"+repeat("-\n", 2000)+"b: {"+repeat("c,", 2000)+"}\n", 3), "10000 occurrences"},
		"long key":           {repeat("k", 2000) + ": [1]", "1 KiB"},
		"wide mapping":       {numberedLines("x-%d: 1", 10_001), "10000 entries"},
		"tokens":             {repeat("- ["+repeat("a,", 1000)+"]\n", 101), "200000 tokens"},
		"unknown keys":       {numberedLines("unknown%d: 1", 2000), "200 errors"},
		"clusters":           {"migrations:\n" + numberedLines("- {name: c%d}", 1001), "1000 clusters"},
		"nodes":              {"migrations:\n- brokers:\n" + repeat("  - {id: 1-10000, host: 'b{id}'}\n", 1000), "20000 nodes"},
		"client properties":  {"migrations: [{kafka: {client_properties: " + huge + "}}]", "1 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := config.Parse("f.yaml", []byte(c.text)); !strings.Contains(fmt.Sprint(err), "exceeds the limit of "+c.limit) {
				t.Errorf("%.500v", err)
			}
		})
	}
}

func TestYAMLLimits_AcceptALargeCluster(t *testing.T) {
	for _, entry := range []string{"  - {id: %d, host: b, rack: r}", "  - id: %d\n    logs:\n    - a", "  - &n%d\n    id: !!str 1", "  -\n    id: %d", "  x-%d: &a\n  - b"} {
		if err := config.CheckYAMLLimits([]byte("migrations:\n- brokers:\n" + numberedLines(entry, 2000))); err != nil {
			t.Errorf("%q: %v", entry, err)
		}
	}
}

func TestKrb5Conf_NamesTheExceededLimit(t *testing.T) {
	file, empty := filepath.Join(t.TempDir(), "krb5.conf"), filepath.Join(t.TempDir(), "empty")
	for limit, text := range map[string]string{"64 levels": strings.Repeat("a = {\nb = c\n", 100), "1000 files": strings.Repeat("include "+empty+"\n", 1000)} {
		if err := errors.Join(os.WriteFile(empty, nil, 0o600), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		if _, err := config.ReadKrb5Conf(file); !strings.Contains(fmt.Sprint(err), "exceeds the limit of "+limit) {
			t.Errorf("%s: %v", limit, err)
		}
	}
}
