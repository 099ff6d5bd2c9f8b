package main

import (
	"io"
	"os"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	// These messages have the format of govulncheck 1.9.
	const (
		config   = `{"config":{"protocol_version":"v1.0.0","scan_level":"symbol"}}`
		clean    = config + `{"osv":{"id":"GO-1","summary":"Crash"}}`
		imported = `{"finding":{"osv":"GO-1","trace":[{"module":"example.com/m","package":"example.com/m"}]}}`
		unfixed  = `{"finding":{"osv":"GO-1","trace":[{"module":"example.com/m","function":"New"},{"module":"migrator","function":"main"}]}}`
		fixed    = `{"finding":{"osv":"GO-1","fixed_version":"v1.26.9","trace":[{"module":"stdlib","function":"Serve"}]}}`
	)
	excepted := map[string]string{"GO-1": "not used"}
	for _, c := range []struct {
		name, input string
		exceptions  map[string]string
		wantErr     string
	}{
		{"no findings", clean, nil, ""},
		{"imported but not called", clean + imported, nil, ""},
		{"called, with a fix", clean + fixed, nil, "GO-1: Crash. Upgrade Go to v1.26.9"},
		{"called, without a fix", clean + imported + unfixed, nil, "example.com/m has no fix"},
		{"exception", clean + unfixed, excepted, ""},
		{"another advisory for an excepted module", clean + unfixed + strings.ReplaceAll(unfixed, "GO-1", "GO-2"), excepted, "GO-2"},
		{"exception for an advisory with a fix", clean + fixed, excepted, "Upgrade Go"},
		{"unused exception", clean, excepted, "GO-1 is not reported"},
		{"empty database", config, nil, "no advisories"},
		{"no output", "", nil, "no advisories"},
		{"truncated output", clean + fixed[:20], nil, "unexpected EOF"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := check(strings.NewReader(c.input), io.Discard, c.exceptions)
			if (err == nil) != (c.wantErr == "") || err != nil && !strings.Contains(err.Error(), c.wantErr) {
				t.Errorf("error %v, want %q", err, c.wantErr)
			}
		})
	}
}

func TestExceptions_AreOnTheSecurityPage(t *testing.T) {
	page, err := os.ReadFile("../../docs/security.md")
	if err != nil {
		t.Fatal(err)
	}
	for id := range exceptions {
		if !strings.Contains(string(page), "| "+id+" |") {
			t.Errorf("docs/security.md has no row for %s", id)
		}
	}
}
