package docgen

import "migrator/internal/remote/noderead"

// LogLines generates the reference for Kafka server log messages.
func LogLines() string {
	p := newPage("Log lines", "These are the lines that Kafka logs when a migration goes wrong, in the order in which you are likely to meet them. Search for a part without names or numbers. "+
		"`migrator node logs NAME --node ID` shows a node's latest lines, and `migrator status` quotes the relevant one.")
	rows := make([][]string, 0, len(noderead.Lines()))
	for _, l := range noderead.Lines() {
		rows = append(rows, []string{code(l.Text), l.Means, l.Do})
	}
	p.table([]string{"line", "meaning", "do"}, rows)
	return p.String()
}
