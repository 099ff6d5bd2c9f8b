package docgen

import (
	"fmt"
	"strings"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
)

// Headlines generates the index of the status's headlines.
func Headlines() string {
	p := newPage("Index of headlines", "Search this page for the headline of `migrator status`. [Gates](gates.md) has the headline "+
		"of each failing gate. Here, … stands for a name or a number. A headline can begin with \"Reverting:\", or for a batch with "+
		"\"At least one of\". \"Recovering from …\" needs no action, because the problem is no longer observed.")
	p.table([]string{"headline", "problem", "alert", "read"}, lists.Map(status.Index(), func(e status.IndexEntry) []string {
		quoted := lists.Map(e.Headlines, func(text string) string { return `"` + text + `"` })
		return []string{strings.Join(quoted, ", "), code(string(e.ID)), string(e.Severity), fmt.Sprintf("[%s](../%[1]s)", e.Manual)}
	}))
	p.paragraph(`During an upgrade, [find the old clients](../journey.md#find-clients-that-4x-drops) for ` +
		`"… client uses …" or "… clients use …" followed by "requests that Kafka 4.x rejects". ` +
		`For "The request log of … cannot be watched", make that log readable.`)
	return p.String()
}
