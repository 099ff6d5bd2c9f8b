package lab_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/rehearse/lab"
)

// After a recovery during a migration, a revert to ZooKeeper mode must still complete.
func TestQuorum_RecoversDuringMigration(t *testing.T) {
	nightly(t)
	t.Parallel()
	for name, phase := range map[string]cluster.Phase{"repaired": cluster.Load, "replaced": cluster.DualWrite} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t, lab.Options{Controllers: 5})
			without := func(ids string) string {
				all := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"})
				return regexp.MustCompile(`.*\{id: (`+ids+`),.*\n`).ReplaceAllString(all, "")
			}
			op := newOperatorOf(t, c, "payments", without("3004|3005"))
			originals := op.files(c.BrokerIDs())
			op.drive(6*time.Minute, func(s status.Status) bool { return complete(phase)(s) || atRest(cluster.DualWrite)(s) })
			k := newKRaft(t, c)
			k.config, k.data, k.server = op.config, op.data, "http://"+op.listen
			k.createTopics("orders", 5)
			op.until("the status reports a healthy quorum", time.Minute, func() bool { return op.status().Quorum.Verdict == quorum.Healthy })
			k.loseDisks(3002, 3003)
			op.until("the status reports that the quorum is down", time.Minute, func() bool { return op.status().Quorum.Verdict == quorum.Down })
			if summary := op.status().Story; !strings.Contains(summary.ToDo, "migrator quorum status") {
				t.Errorf("the status does not suggest `migrator quorum status`: %+v", summary)
			}
			op.kill()
			if name == "replaced" {
				k.must(os.WriteFile(k.config, []byte(without("3002|3003")), 0o600))
			}
			p := k.plan(k.args("recover"))
			k.expect(slices.Contains(p.Sentences, recovery.ServiceStopped), "a confirmation about the service")
			k.apply(p)
			if name == "repaired" {
				k.apply(k.plan(k.args("rejoin")))
			}
			op.start() // the service repairs any topic that a lost controller left incomplete in ZooKeeper
			k.verifyTopics()
			op.until("the status reports a healthy quorum again", time.Minute, func() bool { q := op.status().Quorum; return q != nil && q.Verdict == quorum.Healthy })
			if name == "replaced" { // the migration can also continue forward
				op.whileReverting = func(status.Status) {
					if list, _ := op.property(1, "controller.quorum.voters"); strings.Contains(list, "3002@") {
						t.Fatalf("the revert configures broker 1 with the lost controllers: %s", list)
					}
				}
				op.drive(4*time.Minute, func(s status.Status) bool { return s.Soak != nil && s.Soak.ElapsedSeconds > 0 })
			}
			op.goesBack(cluster.Initial, originals)
			k.verifyTopics()
		})
	}
}
