package docgen

import "migrator/internal/remote/noderead"

// LogLines is the page for who comes with a line from a log.
func LogLines() string {
	p := begin("Log lines", "What Kafka logs when a migration goes wrong, in the order in which one meets it. Search for a part without names and numbers. "+
		"`migrator log NAME --node ID` shows the newest lines of a node, and `migrator status` has the one that matters.")
	rows := make([][]string, 0, len(noderead.Lines()))
	for _, l := range noderead.Lines() {
		rows = append(rows, []string{code(l.Text), l.Means, l.Do})
	}
	p.table([]string{"line", "it means", "do"}, rows)
	return p.String()
}
