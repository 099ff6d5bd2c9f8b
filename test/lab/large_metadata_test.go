package lab_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// metadataSize is written to ZooKeeper before the first broker starts. Each ACL resource has five ACLs.
type metadataSize struct{ topics, users, aclResources int }

func (m metadataSize) start(t *testing.T) *lab.Cluster {
	return startCluster(t, lab.Options{Heap: "1g", ExtraBroker: []string{"authorizer.class.name=" + aclAuthorizer, "super.users=User:ANONYMOUS", "min.insync.replicas=1"},
		BeforeBrokers: func(_ context.Context, c *lab.Cluster) error {
			conn := connectAt(t, member(c))
			defer conn.Close()
			for batch := range slices.Chunk(m.znodes(), 500) {
				if _, err := conn.Multi(batch...); err != nil {
					return err
				}
			}
			return nil
		}})
}

func (m metadataSize) znodes() (ops []any) {
	create := func(path, data string) {
		ops = append(ops, &zk.CreateRequest{Path: path, Data: []byte(data), Acl: zk.WorldACL(zk.PermAll)})
	}
	for _, parent := range []string{"/brokers", "/brokers/topics", "/config", "/config/topics", "/config/users", "/kafka-acl", "/kafka-acl/Topic"} {
		create(parent, "")
	}
	for i := range m.topics {
		id := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "topic-%010d", i))
		create(fmt.Sprint("/config/topics/topic-", i), `{"version":1,"config":{}}`)
		create(fmt.Sprint("/brokers/topics/topic-", i), fmt.Sprintf(`{"version":3,"topic_id":%q,"partitions":{"0":[%d,%d]}}`, id, i%3+1, (i+1)%3+1))
	}
	for i := range m.users {
		create(fmt.Sprint("/config/users/user-", i), `{"version":1,"config":{"producer_byte_rate":"1048576"}}`)
	}
	for i := range m.aclResources {
		var acls []string
		for user := range 5 {
			acls = append(acls, fmt.Sprintf(`{"principal":"User:user-%d","permissionType":"Allow","operation":"Read","host":"*"}`, i+user))
		}
		create(fmt.Sprint("/kafka-acl/Topic/topic-", i), `{"version":1,"acls":[`+strings.Join(acls, ",")+`]}`)
	}
	return ops
}

const serverLogTime = "2006-01-02 15:04:05,000"

var driverTransition = regexp.MustCompile(`(?m)^\[([\d-]+ [\d:,]+)\] .* transitioning from (\w+) to (\w+) state`)

// logTakeovers reads from the controllers' logs how long they took from their claim of ZooKeeper to dual write.
func logTakeovers(t *testing.T, c *lab.Cluster, estimate float64) {
	var migration time.Duration
	var failovers []time.Duration
	for id := int32(3001); id <= 3003; id++ {
		log, err := os.ReadFile(c.LogPath(id, "server.log"))
		if err != nil {
			t.Fatal(err)
		}
		var claimed time.Time
		var migrates bool
		for _, m := range driverTransition.FindAllStringSubmatch(string(log), -1) {
			switch at, err := time.Parse(serverLogTime, m[1]); {
			case err != nil:
				t.Fatal(err)
			case m[2] == "BECOME_CONTROLLER":
				claimed, migrates = at, m[3] == "ZK_MIGRATION"
			case m[3] == "DUAL_WRITE" && migrates:
				migration = at.Sub(claimed)
			case m[3] == "DUAL_WRITE":
				failovers = append(failovers, at.Sub(claimed))
			}
		}
	}
	t.Logf("figure: %s without a controller, %.2f times the estimate; syncs after a failover: %v", migration, migration.Seconds()/estimate, failovers)
}

// migrationEstimate returns the seconds without a controller that the plan load announces.
func (op *operator) migrationEstimate() float64 {
	steps := op.drive(10*time.Minute, offers("load")).Plan.Steps
	step := steps[slices.IndexFunc(steps, func(v status.StepView) bool { return v.Kind == plan.Copy })]
	op.t.Log("figure:", step.Warnings)
	return *step.Expected
}

var largeDelta = regexp.MustCompile(`^\[([\d-]+ [\d:,]+)\] .*UpdatePartition=\d{4,}`)

// largeWriteEnd returns when a controller finished writing thousands of partitions to ZooKeeper, if
// that was between the start of an outage and its alert. The brokers can need ten more seconds to
// apply them, and the banner then has no backlog to name.
func (op *operator) largeWriteEnd(outage status.Condition) time.Time {
	const alertAfter = 15 * time.Second // drill.max_unavailable
	for _, id := range op.c.ControllerIDs() {
		for line := range strings.Lines(string(readFile(op.t, op.c.LogPath(id, "server.log")))) {
			if !strings.Contains(line, "ZK writes when handling KRaft delta: ") {
				continue
			}
			if m := largeDelta.FindStringSubmatch(line); m != nil {
				at, err := time.ParseInLocation(serverLogTime, m[1], time.Local)
				if err == nil && at.After(outage.Since) && at.Before(outage.Since.Add(alertAfter)) {
					return at
				}
			}
		}
	}
	return time.Time{}
}

// withoutAlarms wraps a goal of drive. It fails the test for an alert or a failed drill. Only the
// write outages of MIG245 and MIG246 are real, and the banner must name their cause while it lasts.
func (op *operator) withoutAlarms(done func(status.Status) bool) func(status.Status) bool {
	var shown string
	var at, explained time.Time
	op.drilled = true // a failed drill is not repeated
	return func(s status.Status) bool {
		if lead, _ := s.Lead(); lead.ID == status.CanaryCannotWrite && slices.Contains(lead.Gates, gates.DualWrite) {
			explained = time.Now()
		}
		if now := fmt.Sprint(s.Severity, s.Story.Problem); now != shown || time.Since(at) > 15*time.Second {
			shown, at = now, time.Now()
			op.t.Logf("%s banner: %s | %s | %s | %s", at.Format(time.TimeOnly), s.Severity, s.Story.Headline, s.Story.Why, s.Story.ToDo)
		}
		outage := len(s.Conditions()) == 1 && s.Conditions()[0].ID == status.CanaryCannotWrite
		if outage && time.Since(explained) > time.Minute {
			explained = op.largeWriteEnd(s.Conditions()[0])
		}
		announced := outage && time.Since(explained) <= time.Minute
		if s.Severity != status.SeverityNone && !announced && !op.t.Failed() {
			op.t.Errorf("an alarm: %+v", s.Conditions())
		}
		op.pause(500 * time.Millisecond) // Kafka needs the CPU
		return done(s)
	}
}

func TestLargeMetadata_MigratesDrillsComparesAndReverts(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := metadataSize{topics: 5_000, users: 20_000, aclResources: 20_000}.start(t)
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", GoodPolls: 2})
	op := newOperatorOf(t, c, "payments", yaml+"    roll: {restart_time: 90s}\n")

	estimate := op.migrationEstimate()
	if _, out, errs := runMigrator(t.Context(), t, "preflight", op.name, "--config", op.config); !strings.Contains(out, "MIG245") || !strings.Contains(out, "MIG246") {
		t.Errorf("preflight does not state both outages:\n%s%s", out, errs)
	} else {
		t.Log(out)
	}
	for _, name := range []string{"hybrid", "dual-write"} {
		steps := op.drive(15*time.Minute, op.withoutAlarms(offers(name))).Plan.Steps
		i := slices.IndexFunc(steps, func(v status.StepView) bool { return len(v.Warnings) > 0 })
		if i < 0 {
			t.Fatalf("the plan %s has no warning", name)
		}
		t.Log("figure:", steps[i].Warnings)
	}
	s := op.drive(15*time.Minute, op.withoutAlarms(offers("finalize")))
	client, _ := json.Marshal(s.Canary)
	t.Logf("figure: the canary: %s", client)
	logTakeovers(t, c, estimate)

	if exit, out, errs := op.ask("migration", "compare", op.name); exit != 0 {
		t.Errorf("compare exited %d: %s%s", exit, out, errs)
	}
	op.approveRevert()
	op.drive(25*time.Minute, op.withoutAlarms(reverted))
}

func TestFullSync_MeetsAServiceRestartAndANewTopic(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := metadataSize{users: 6_000}.start(t)
	options := quick()
	options.Name, options.StepTimeout, options.DrillKinds = "payments", "45s", []string{"clean"}
	op := newOperator(t, c, options)
	estimate := op.migrationEstimate()
	syncs := op.withoutAlarms(func(s status.Status) bool { return s.Story.Problem == status.MetadataSync })
	op.drive(5*time.Minute, syncs)
	op.kill()
	op.start()
	op.drive(time.Minute, syncs)
	op.drive(10*time.Minute, op.withoutAlarms(offers("dual-write")))

	op.drive(time.Minute, syncs)
	if err := canary.CreateTopic(t.Context(), canary.Cluster{Bootstrap: c.Bootstrap()}, "orders", 1, 3, 2); err != nil {
		t.Fatal(err)
	}
	op.drive(10*time.Minute, op.withoutAlarms(offers("finalize")))
	if op.znode("/brokers/topics/orders").Czxid == 0 {
		t.Error("the new topic has not reached ZooKeeper")
	}
	logTakeovers(t, c, estimate)
}
