package hosts_test

import (
	"encoding/json"
	"regexp"
	"slices"

	"migrator/internal/preflight"
)

// failingPreflight runs a preflight that must fail, and returns the items of each finding by code.
func (m *hostCluster) failingPreflight(file string) map[string][]preflight.Item {
	m.t.Helper()
	var report preflight.Report
	must(m.t, json.Unmarshal([]byte(m.migrator(3, "preflight", "--config", file, "--json")), &report))
	items := map[string][]preflight.Item{}
	for _, f := range report.Findings {
		items[f.Code] = append(items[f.Code], f.Items...)
	}
	return items
}

// expectFindings runs a preflight that must fail. want maps the code of each expected finding
// to the place and the value that one of its items must name.
func (m *hostCluster) expectFindings(file string, want map[string]preflight.Item) {
	m.t.Helper()
	items := m.failingPreflight(file)
	for code, w := range want {
		if !slices.ContainsFunc(items[code], func(i preflight.Item) bool { return containsWord(i.Where, w.Where) && containsWord(i.Seen, w.Seen) }) {
			m.t.Errorf("%s has the items %+v, want %q at %s", code, items[code], w.Seen, w.Where)
		}
	}
}

func containsWord(text, word string) bool {
	return regexp.MustCompile(`\b` + regexp.QuoteMeta(word) + `\b`).MatchString(text)
}
