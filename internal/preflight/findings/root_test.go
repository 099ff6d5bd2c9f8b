package findings

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestAListenerThatNeedsALoginIsOneCause(t *testing.T) {
	registration := `{"version":5,"endpoints":["CLIENT://b1:9094"],"listener_security_protocol_map":{"CLIENT":"SASL_SSL"}}`
	s := withZnodes(map[string]*string{"/brokers/ids/1": &registration})
	s.Migration.Kafka.Bootstrap = []string{"b1.example.com:9094"}
	s.Snapshot.Metadata = facts.Unknown[facts.Metadata]("EOF", "b1.example.com:9094", time.Unix(1, 0))
	phase := cluster.Initial
	list, folded := Judge(s, &phase), 0
	if root := RootCause(list); root != "MIG210" {
		t.Fatalf("the root cause is %q", root)
	}
	for _, f := range list {
		switch {
		case f.Code == "MIG210":
			if how := f.Missing[0].How; !strings.Contains(how, "uses SASL_SSL, but migrator connects with PLAINTEXT") {
				t.Errorf("remedy: %s", how)
			}
		case f.Verdict == Unknown && !f.Root:
			folded++
			if f.Behind != "MIG210" || f.Severity == Block && !f.Blocks() {
				t.Errorf("%s is attributed to %q, blocks: %t", f.Code, f.Behind, f.Blocks())
			}
		}
	}
	if folded == 0 {
		t.Error("no finding depends on the metadata")
	}
}
