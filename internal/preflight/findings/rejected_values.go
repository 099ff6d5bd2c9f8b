package findings

import (
	"migrator/internal/configgen"
	"migrator/internal/phases/gates"
)

var refusedValues = row{Row{Code: "MIG348", Severity: Block, Kind: gates.Safety, Plan: true, Title: "A broker's properties file has a value that Kafka rejects.",
	Why: "The file was edited after the last start, and the broker cannot restart with it.", Reference: "Kafka 3.9 KafkaConfig, ConfigDef"}, checkRejectedValues}

// checkRejectedValues reports invalid values that a broker would read when the migration restarts
// it.
func checkRejectedValues(l *look) {
	for _, f := range l.brokerFiles() {
		for _, seen := range configgen.Refused(f.doc) {
			l.about(f.node).found(f.at(seen.Key), seen.Text, "Correct the line. A comment must be on its own line.")
		}
	}
}
