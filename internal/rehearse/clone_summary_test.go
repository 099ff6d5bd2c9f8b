package rehearse

import (
	"strings"
	"testing"

	"migrator/internal/kafka/churn"
	"migrator/internal/preflight/findings"
	"migrator/internal/zkread/double"
)

func TestWording_SummaryOfACloneWithChurn(t *testing.T) {
	seen := Seen{Pack: wholePack(t), Double: &double.Double{Topics: 20, Partitions: 80, Brokers: 6},
		Found: []findings.Finding{{Row: findings.Row{Code: "MIG211", Severity: findings.Block}, Verdict: findings.Found}}}
	got := Summary(seen, []Promise{churnKept(churn.Result{Checked: 1})}, "out")
	for _, want := range []string{
		"Clone: 20 topics with 80 partitions on 6 brokers",
		"Preflight\n  MIG211 BLOCKS",
		"every acknowledged metadata change was kept",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}
