package findings

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// Codes for Kafka's validation of properties files. refusedNow applies to a current file, and
// refusedToCome to a planned file.
const (
	refusedNow       = "MIG421"
	refusedToCome    = "MIG422"
	codeNotValidated = "MIG423"
	// codeInvalidValue is migrator's own validation, which applies even if Kafka cannot validate a
	// file.
	codeInvalidValue = "MIG348"
)

var refusedFiles = row{Row{Code: refusedNow, Severity: Block, Kind: gates.Safety, Title: "Kafka rejects a node's properties file.",
	Why: "The node is running with the configs from its last start and cannot restart with this file.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkRejectedFiles}

func checkRejectedFiles(l *look) {
	l.eachRejection(func(n config.Node, r Reading, message string) {
		if r.Mode == "" {
			l.about(n).found(l.rejectionLocation(n, message), message, "Correct the file. migrator validates it with Kafka again when it changes.")
		}
	})
}

var refusedRenderings = row{Row{Code: refusedToCome, Severity: Block, Kind: gates.Safety, Title: "Kafka rejects a properties file that migrator generated.",
	Why: "The node would be stopped and then fail to start with this file.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkRejectedPlannedFiles}

func checkRejectedPlannedFiles(l *look) {
	// A controller inherits the brokers' topic defaults, and thereby a fault that is already reported.
	inCurrentFile := map[string]bool{}
	l.eachRejection(func(_ config.Node, r Reading, _ string) {
		rejection, _ := r.Refusal.Get()
		inCurrentFile[rejection] = inCurrentFile[rejection] || r.Mode == ""
	})
	l.eachRejection(func(n config.Node, r Reading, message string) {
		if rejection, _ := r.Refusal.Get(); !inCurrentFile[rejection] {
			l.about(n).found(fmt.Sprintf("%s (the file planned for %s)", n.Name(), modeLabel(r.Mode)), message, l.generatedFix(n, message))
		}
	})
}

// generatedFix returns a remedy that names the source of the rejected config. The user can correct
// the config only if it comes from migrations.yaml or the broker's file.
func (l *look) generatedFix(n config.Node, message string) string {
	_, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	for _, key := range candidateKeys(message) {
		if slices.ContainsFunc(n.Settings, func(s config.Setting) bool { return s.Key == key }) {
			return "Correct " + key + " in the node's `settings` in migrations.yaml."
		}
		// A controller's existing file may itself have been generated.
		if doc != nil && n.Role == cluster.Broker {
			if _, isSet := doc.Value(key); isSet {
				return "The planned file is derived from " + n.Properties + ", which sets " + key + ". Correct it there, or override it in the node's `settings` in migrations.yaml."
			}
		}
	}
	return l.remedy(refusedToCome)
}

// candidateKeys returns the words in Kafka's message that could be config names.
func candidateKeys(message string) []string {
	if _, named, ok := strings.Cut(message, " for configuration "); ok {
		message = named
	}
	return strings.FieldsFunc(message, func(r rune) bool { return strings.ContainsRune(" :,;'`\"()", r) })
}

// eachRejection calls report for each file that Kafka rejects. A file that Kafka did not validate
// neither passes nor fails, so the check defers to another finding.
func (l *look) eachRejection(report func(n config.Node, r Reading, message string)) {
	for _, n := range l.s.Migration.Nodes {
		results := l.s.Readings[n.ID]
		if len(results) == 0 && (n.Role == cluster.Broker || l.s.Snapshot.Files[n.ID].Known()) {
			l.behind(codeInvalidValue)
		}
		for _, r := range results {
			rejection, ok := r.Refusal.Get()
			switch {
			case !ok:
				l.behind(codeNotValidated)
			case rejection != "":
				message := fmt.Sprintf("Kafka reports %q", rejection)
				if source := r.Refusal.Source(); source != n.Name() {
					message += " for the file of " + source + ", which is equivalent"
				}
				report(n, r, message)
			}
		}
	}
}

// rejectionLocation returns the line of the first config in Kafka's message, or else the file.
func (l *look) rejectionLocation(n config.Node, message string) string {
	file, doc, _ := readable(l.s.Snapshot.Files[n.ID], n.Role)
	if doc == nil {
		return n.Name() + " " + n.Properties
	}
	f := propertiesFile{n, file, doc}
	for _, word := range candidateKeys(message) {
		if _, isSet := doc.Value(word); isSet {
			return f.at(word)
		}
	}
	return f.at("")
}

var unreadFiles = row{Row{Code: codeNotValidated, Severity: Info, Title: "A properties file could not be validated by Kafka.",
	Why: "Only migrator's own checks were applied. They cover values and ranges, but not every constraint between configs.", Reference: "Kafka 3.9 KafkaConfig, kafka-storage.sh info"}, checkUnreadFiles}

// checkUnreadFiles reports why Kafka could not validate a file, so that the operator can fix the
// cause.
func checkUnreadFiles(l *look) {
	unchecked := map[string][]config.Node{}
	for _, n := range l.s.Migration.Nodes {
		for _, r := range l.s.Readings[n.ID] {
			if !r.Refusal.Known() && !l.unreachable(n) {
				unchecked[r.Refusal.Cause()] = append(unchecked[r.Refusal.Cause()], n)
			}
		}
	}
	l.unsureOnNodes("the properties files", unchecked, "No action is required. To be sure, run kafka-storage.sh info --config FILE on the node; the file is invalid only if the tool prints an exception.")
}

func modeLabel(m cluster.Mode) string {
	if m == cluster.KRaft {
		return "KRaft mode"
	}
	return "migration mode"
}
