package findings

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestValidation_ReportsKafkaRejections(t *testing.T) {
	withResult := func(s Survey, id int32, mode cluster.Mode, rejection facts.Fact[string]) Survey {
		s.Readings = map[int32][]Reading{}
		for _, n := range s.Migration.Nodes {
			s.Readings[n.ID] = []Reading{{Refusal: facts.Known("", n.Name(), time.Unix(1, 0))}}
		}
		s.Readings[id] = []Reading{{Mode: mode, Refusal: rejection}}
		return s
	}
	result := func(text string) facts.Fact[string] { return facts.Known(text, "broker 2", time.Unix(1, 0)) }
	timedOut := facts.Unknown[string]("kafka-storage.sh took longer than a minute", "broker 2", time.Unix(1, 0))
	const rule = "log.retention.ms must be unlimited (-1) or, greater than or equal to 1"
	wrong := withFile(healthy(), 2, "log.retention.ms=0\n")
	inherited := withResult(wrong, 2, "", result(rule))
	inherited.Readings[3001] = []Reading{{Mode: cluster.KRaftMigrating, Refusal: result(rule)}}
	badValue := withFile(healthy(), 2, "num.io.threads=many\n")
	judgeAll(t, []seen{
		{"valid current files", withResult(healthy(), 2, "", result("")), refusedNow, Clear, ""},
		{"valid planned files", withResult(healthy(), 2, "", result("")), refusedToCome, Clear, ""},
		{"rule that only Kafka checks", withResult(wrong, 2, "", result(rule)), refusedNow, Found, "server.properties:8"},
		{"Kafka's error is quoted", withResult(wrong, 2, "", result(rule)), refusedNow, Found, `Kafka reports "log.retention.ms must be`},
		{"error in a current file is not repeated for planned files", withResult(wrong, 2, "", result(rule)), refusedToCome, Clear, ""},
		{"nor for a controller that inherits it", inherited, refusedToCome, Clear, ""},
		{"invalid planned file", withResult(healthy(), 2, cluster.KRaft, result(rule)), refusedToCome, Found, "planned for KRaft mode"},
		{"a generated config is not the user's fault", withResult(healthy(), 2, cluster.KRaft, result(rule)), refusedToCome, Found, remedies("payments")[refusedToCome]},
		{"an inherited config is corrected at its source", withResult(wrong, 2, cluster.KRaft, result(rule)), refusedToCome, Found, "which sets log.retention.ms. Correct it there"},
		{"file equivalent to another node's", withResult(healthy(), 1, cluster.ZKMigrating, result(rule)), refusedToCome, Found, "for the file of broker 2, which is equivalent"},
		{"invalid value covered by the config table is skipped", withResult(badValue, 2, "", result("Invalid value many for configuration num.io.threads: Not a number of type INT")), refusedNow, Skipped, ""},
		{"invalid value is reported by the config table check", withResult(badValue, 2, "", result("Invalid value many for configuration num.io.threads: Not a number of type INT")), codeInvalidValue, Found, "num.io.threads"},
		{"timeout is not a rejection", withResult(healthy(), 2, "", timedOut), refusedNow, Skipped, ""},
		{"timeout is reported", withResult(healthy(), 2, "", timedOut), codeNotValidated, Unknown, "broker 2: kafka-storage.sh took longer"},
		{"validation did not run", healthy(), refusedNow, Skipped, ""},
		{"validation that did not run is not reported", healthy(), codeNotValidated, Clear, ""},
	})
	for _, s := range []Survey{withResult(healthy(), 2, "", timedOut), healthy()} {
		for _, code := range []string{refusedNow, refusedToCome, codeNotValidated} {
			if f := judged(t, s, code); f.Blocks() {
				t.Errorf("%s blocks although Kafka rejected nothing", code)
			}
		}
	}
}
