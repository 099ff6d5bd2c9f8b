package findings

import "migrator/internal/phases/gates"

import "migrator/internal/configgen"

var refusedValues = row{Row{Code: "MIG348", Severity: Block, Kind: gates.Safety, Plan: true, Title: "A broker's file has a value that Kafka refuses.",
	Why: "The broker does not start with it: it was edited after the last start.", Reference: "Kafka 3.9 KafkaConfig, ConfigDef"}, checkRefusedValues}

// checkRefusedValues are wrong in a file that is read at the next start, which the
// migration brings.
func checkRefusedValues(l *look) {
	for _, f := range l.brokerFiles() {
		for _, seen := range configgen.Refused(f.doc) {
			l.found(f.at(seen.Key), seen.Text, "Correct the line. A comment needs a line of its own.")
		}
	}
}
