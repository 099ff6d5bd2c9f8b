package main

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/findings"
	"migrator/test/pastetest"
)

func TestGrant_PrintsCommandsThatAreSafeToPaste(t *testing.T) {
	pastetest.Check(t, "kafka-acls.sh", func(value string) string {
		var out strings.Builder
		acl := cluster.ACL{Principal: "User:ops", Operation: "Describe", Resource: "Topic", Name: value}
		printGrantCommands(&out, config.Migration{Kafka: config.Kafka{Bootstrap: []string{"k1:9092"}}}, findings.Grants{ACLs: []cluster.ACL{acl}})
		return strings.TrimSpace(out.String())
	})
}
