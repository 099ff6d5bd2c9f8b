package findings

import (
	"fmt"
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

var refusedFiles = row{Row{Code: refusedNow, Severity: Block, Kind: gates.Safety, Title: "Kafka rejects a node's properties file.",
	Why: "The node is running with the configs from its last start and cannot restart with this file.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkRefusedFiles}

func checkRefusedFiles(l *look) {
	l.refusals(func(n config.Node, r Reading, said string) {
		if r.Mode == "" {
			l.about(n).found(l.lineOf(n, said), said, "Correct the file. migrator validates it with Kafka again when it changes.")
		}
	})
}

var refusedRenderings = row{Row{Code: refusedToCome, Severity: Block, Kind: gates.Safety, Title: "Kafka rejects a properties file that migrator generated.",
	Why: "The node would be stopped and then fail to start with this file.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkRefusedRenderings}

func checkRefusedRenderings(l *look) {
	l.refusals(func(n config.Node, r Reading, said string) {
		if r.Mode != "" {
			l.about(n).found(fmt.Sprintf("%s (the file planned for %s)", n.Name(), spoken(r.Mode)), said, l.generatedFix(n, said))
		}
	})
}

// generatedFix says where the rejected config came from. Only then is it the user's to correct.
func (l *look) generatedFix(n config.Node, said string) string {
	_, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	for _, key := range namedIn(said) {
		if slices.ContainsFunc(n.Settings, func(s config.Setting) bool { return s.Key == key }) {
			return "Correct " + key + " in the node's `settings` in migrations.yaml."
		}
		// A controller's existing file may itself have been generated.
		if doc != nil && n.Role == cluster.Broker {
			if _, there := doc.Value(key); there {
				return "The planned file is derived from " + n.Properties + ", which sets " + key + ". Correct it there, or override it in the node's `settings` in migrations.yaml."
			}
		}
	}
	return Remedy(refusedToCome)
}

// namedIn are the words of Kafka's message that could be config names.
func namedIn(said string) []string {
	if _, named, ok := strings.Cut(said, " for configuration "); ok {
		said = named
	}
	return strings.FieldsFunc(said, func(r rune) bool { return strings.ContainsRune(" :,;'`\"()", r) })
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
				said := fmt.Sprintf("Kafka reports %q", refusal)
				if of := r.Refusal.Source(); of != n.Name() {
					said += " for the file of " + of + ", which is equivalent"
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
	for _, word := range namedIn(said) {
		if _, there := doc.Value(word); there {
			return f.at(word)
		}
	}
	return f.at("")
}

var unreadFiles = row{Row{Code: unread, Severity: Info, Title: "A properties file could not be validated by Kafka.",
	Why: "Only migrator's own checks were applied. They cover values and ranges, but not every constraint between configs.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkUnreadFiles}

// checkUnreadFiles tells why, since a person may want to change it.
func checkUnreadFiles(l *look) {
	unseen := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		for _, r := range l.s.Readings[n.ID] {
			if !r.Refusal.Known() && !l.unreachable(n) {
				unseen[r.Refusal.Cause()] = append(unseen[r.Refusal.Cause()], n)
			}
		}
	}
	l.unsureOnNodes("the properties files", unseen, "No action is required. To be sure, run kafka-storage.sh info --config FILE on the node; the file is invalid only if the tool prints an exception.")
}

func spoken(m cluster.Mode) string {
	if m == cluster.KRaft {
		return "KRaft mode"
	}
	return "migration mode"
}
