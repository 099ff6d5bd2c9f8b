package main

import (
	"strings"
	"testing"
)

// Stored plans and runbooks contain these command lines.
func TestCommands_OfPlansAndRunbooksResolve(t *testing.T) {
	for _, line := range []string{
		"pod --namespace kafka --container kafka --properties /etc/kafka/kafka.properties kafka-0 -- node-stop",
		"deliver payments --node 2 --cluster-id=MkU3OEVBNTcwNTJENDM2Qk --file back/01-node-2.properties",
	} {
		if err := validateCommandLine(strings.Fields(line), true); err != nil {
			t.Errorf("migrator %s: %v", line, err)
		}
	}
}
