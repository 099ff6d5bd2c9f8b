package findings

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestWhatKafkaSaysOfFiles(t *testing.T) {
	read := func(s Survey, id int32, mode cluster.Mode, refusal facts.Fact[string]) Survey {
		s.Readings = map[int32][]Reading{}
		for _, n := range s.Migration.Nodes {
			s.Readings[n.ID] = []Reading{{Refusal: facts.Known("", n.Name(), time.Unix(1, 0))}}
		}
		s.Readings[id] = []Reading{{Mode: mode, Refusal: refusal}}
		return s
	}
	says := func(text string) facts.Fact[string] { return facts.Known(text, "broker 2", time.Unix(1, 0)) }
	silent := facts.Unknown[string]("kafka-storage.sh took longer than a minute", "broker 2", time.Unix(1, 0))
	const rule = "log.retention.ms must be unlimited (-1) or, greater than or equal to 1"
	wrong := withFile(healthy(), 2, "log.retention.ms=0\n")
	badValue := withFile(healthy(), 2, "num.io.threads=many\n")
	judgeAll(t, []seen{
		{"all is well", read(healthy(), 2, "", says("")), refusedNow, Clear, ""},
		{"and will be", read(healthy(), 2, "", says("")), refusedToCome, Clear, ""},
		{"a rule that only Kafka knows", read(wrong, 2, "", says(rule)), refusedNow, Found, "server.properties:8"},
		{"in its words", read(wrong, 2, "", says(rule)), refusedNow, Found, `Kafka reports "log.retention.ms must be`},
		{"which is not said of files to come", read(wrong, 2, "", says(rule)), refusedToCome, Clear, ""},
		{"a file to come", read(healthy(), 2, cluster.KRaft, says(rule)), refusedToCome, Found, "planned for KRaft mode"},
		{"a generated config is not the user's fault", read(healthy(), 2, cluster.KRaft, says(rule)), refusedToCome, Found, Remedy(refusedToCome)},
		{"an inherited config is corrected at its source", read(wrong, 2, cluster.KRaft, says(rule)), refusedToCome, Found, "which sets log.retention.ms. Correct it there"},
		{"a file like another node's", read(healthy(), 1, cluster.ZKMigrating, says(rule)), refusedToCome, Found, "for the file of broker 2, which is equivalent"},
		{"a value that the table knows", read(badValue, 2, "", says("Invalid value many for configuration num.io.threads: Not a number of type INT")), refusedNow, Skipped, ""},
		{"is the table's to say", read(badValue, 2, "", says("Invalid value many for configuration num.io.threads: Not a number of type INT")), ownTable, Found, "num.io.threads"},
		{"no answer is no fault", read(healthy(), 2, "", silent), refusedNow, Skipped, ""},
		{"and is told", read(healthy(), 2, "", silent), unread, Unknown, "broker 2: kafka-storage.sh took longer"},
		{"nobody was asked", healthy(), refusedNow, Skipped, ""},
		{"which needs no remark", healthy(), unread, Clear, ""},
	})
	for _, s := range []Survey{read(healthy(), 2, "", silent), healthy()} {
		for _, code := range []string{refusedNow, refusedToCome, unread} {
			if f := judged(t, s, code); f.Blocks() {
				t.Errorf("%s blocks although Kafka refused nothing", code)
			}
		}
	}
}
