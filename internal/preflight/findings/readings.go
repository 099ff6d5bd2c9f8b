package findings

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// Findings of what Kafka says of files.
const (
	refusedNow    = "MIG421"
	refusedToCome = "MIG422"
	unread        = "MIG423"
	// ownTable judges files where Kafka does not.
	ownTable = "MIG348"
)

var refusedFiles = row{Row{Code: refusedNow, Severity: Block, Kind: gates.Safety, Title: "Kafka refuses a node's properties file.",
	Why: "The node runs with what it read at its last start, and does not start again with this file.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkRefusedFiles}

func checkRefusedFiles(l *look) {
	l.refusals(func(n config.Node, r Reading, said string) {
		if r.Mode == "" {
			l.found(l.lineOf(n, said), said, "Correct the file. migrator asks Kafka again as soon as it has changed.")
		}
	})
}

var refusedRenderings = row{Row{Code: refusedToCome, Severity: Block, Kind: gates.Safety, Title: "Kafka refuses a file that the migration is going to write.",
	Why: "The node would be stopped for this file and not start with it.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkRefusedRenderings}

func checkRefusedRenderings(l *look) {
	l.refusals(func(n config.Node, r Reading, said string) {
		if r.Mode != "" {
			l.found(fmt.Sprintf("%s %s in %s", n.Name(), n.Properties, spoken(r.Mode)), said, "Correct what Kafka names, in the file that the node has or in its settings in migrations.yaml.")
		}
	})
}

// refusals goes over what Kafka refuses. Files that nobody read are no fault, and not
// clear either: the table's finding says what is known of them.
func (l *look) refusals(note func(n config.Node, r Reading, said string)) {
	for _, n := range l.s.Migration.Nodes {
		read := l.s.Readings[n.ID]
		if len(read) == 0 && (n.Role == cluster.Broker || l.s.Snapshot.Files[n.ID].Known()) {
			l.behind(ownTable)
		}
		for _, r := range read {
			refusal, ok := r.Refusal.Get()
			switch {
			case !ok:
				l.behind(unread)
			case refusal != "":
				said := fmt.Sprintf("Kafka says %q", refusal)
				if of := r.Refusal.Source(); of != n.Name() {
					said += " of the file of " + of + ", which is alike"
				}
				note(n, r, said)
			}
		}
	}
}

// lineOf is the line of the setting that Kafka names first, else the file.
func (l *look) lineOf(n config.Node, said string) string {
	file, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	if doc == nil {
		return n.Name() + " " + n.Properties
	}
	f := propertiesFile{n, file, doc}
	if _, named, ok := strings.Cut(said, " for configuration "); ok {
		said = named
	}
	for word := range strings.FieldsFuncSeq(said, func(r rune) bool { return strings.ContainsRune(" :,;'`\"()", r) }) {
		if _, there := doc.Value(word); there {
			return f.at(word)
		}
	}
	return f.at("")
}

var unreadFiles = row{Row{Code: unread, Severity: Info, Title: "Kafka itself could not be asked about a file.",
	Why: "It is judged by migrator's own table alone, which knows values and ranges and not all that Kafka compares.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkUnreadFiles}

// checkUnreadFiles tells why, since a person may want to change it.
func checkUnreadFiles(l *look) {
	unseen := map[string][]string{}
	for _, n := range l.s.Migration.Nodes {
		for _, r := range l.s.Readings[n.ID] {
			if !r.Refusal.Known() && !l.unreachable(n) {
				unseen[r.Refusal.Cause()] = append(unseen[r.Refusal.Cause()], n.Name())
			}
		}
	}
	for _, cause := range slices.Sorted(maps.Keys(unseen)) {
		l.unsure("the files of "+strings.Join(unseen[cause], ", ")+": "+cause, "Nothing has to be done. To be sure, run kafka-storage.sh info --config FILE on the node: only an exception is a refusal.")
	}
}

func spoken(m cluster.Mode) string {
	if m == cluster.KRaft {
		return "KRaft mode"
	}
	return "migration mode"
}
