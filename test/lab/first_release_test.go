package lab_test

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/record"
	"migrator/internal/rehearse/lab"
	"migrator/test/testcmd"
)

// firstRelease is the commit whose data directories every later release must be able to open.
const firstRelease = "2b999bd"

// The first release is killed between two brokers, in each of the two broker rolling restarts. The
// current release takes over its data directory and continues the approved plan. If an approved
// file would lose records, it reports that and offers the remaining steps as a new plan.
func TestFirstRelease_RollingRestartsResume(t *testing.T) {
	nightly(t)
	t.Parallel()
	release := buildRelease(t, firstRelease)
	for _, c := range []struct {
		name string
		mode cluster.Mode
		keep bool // unlimited retention through a dynamic config
	}{{"into migration mode", cluster.ZKMigrating, false}, {"into KRaft mode", cluster.KRaft, false}, {"into KRaft mode with unlimited retention", cluster.KRaft, true}} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			k := &retentionChecker{t: t, c: startCluster(t, lab.Options{ExtraBroker: []string{"log.retention.hours=168", "log.retention.check.interval.ms=2000"}})}
			k.admin = adminOf(t, k.c)
			if c.keep {
				k.set("log.retention.ms", "-1")
				k.produce("old", nil, oldRecords)
			}
			op := servedBy(t, release, k.c, "payments", k.c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"}))
			op.drive(6*time.Minute, func(s status.Status) bool { return len(op.inMode(c.mode)) == 1 && s.Plan != nil })
			op.kill()
			op.release = ""
			op.start()
			if c.keep {
				op.until("the rest of the plan is canceled", time.Minute, func() bool {
					s := op.status()
					return s.Blocked != nil && mentionsAll(s.Blocked.What, "log.retention.ms") &&
						slices.ContainsFunc(op.events(0), func(e record.Event) bool { return e.Kind == record.KindPlanVoid })
				})
				op.run("retry", "payments")
			}
			var offered []string
			op.drive(8*time.Minute, func(s status.Status) bool {
				if s.RunStatus == status.NeedsApproval && s.Plan != nil {
					offered = append(offered, string(s.Plan.Phase))
				}
				return finished(s)
			})
			t.Log("plans offered by the current release:", offered)
			if c.keep {
				k.holdsAll("after the migration")
			}
		})
	}
}

// buildRelease builds a commit of this repository and returns the path of the binary.
func buildRelease(t *testing.T, commit string) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "migrator")
	testcmd.Run(t, "env", "CGO_ENABLED=0", "go", "build", "-C", testcmd.Export(t, commit), "-o", binary, "./cmd/migrator")
	return binary
}
