package lab_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// Kafka counts the registration of a broker that is back in ZooKeeper mode. If the other broker
// restarted first, as the controller's turn is last, Kafka would take over without that one.
func TestLoad_RestartsARestoredControllerFirst(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	op := newOperatorOf(t, c, "payments", c.MigrationsYAML(payments())+"    procedure: documented\n")
	originals := op.files(c.BrokerIDs())
	started := op.drive(4*time.Minute, func(s status.Status) bool { return len(s.BrokersIn(cluster.ZKMigrating)) == 1 })
	restored := started.BrokersIn(cluster.ZKMigrating)[0]
	if _, err := c.WaitLog(t.Context(), restored, "server.log", regexp.MustCompile(`registered broker \d+ with broker epoch`)); err != nil {
		t.Fatal(err)
	}
	op.killNode(fmt.Sprint(restored))
	op.awaitRestoration(restored)
	write(t, c.PropertiesPath(restored), originals[restored]+"num.io.threads=5\n")
	op.awaitCondition(status.FileEdited)
	op.approveNodePlan("accept")
	op.must("retry", op.name)
	other := slices.DeleteFunc(c.BrokerIDs(), func(id int32) bool { return id == restored })[0]
	op.approveNodePlan("restart", "--node", fmt.Sprint(other)) // the restored broker becomes the controller
	offer := op.drive(4*time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval })
	steps := slices.DeleteFunc(offer.Plan.Steps, func(s status.StepView) bool { return s.Kind != plan.Roll })
	if !steps[len(steps)-1].Stops(restored) {
		t.Fatalf("broker %d is not the controller", restored)
	}
	first := op.drive(4*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.Kind == plan.Roll })
	if !slices.Contains(first.Step.Batch, restored) {
		t.Fatalf("broker %v restarts first", first.Step.Batch)
	}

	// An operator starts the last broker in migration mode, and returns it to its previous file.
	op.untilModes(cluster.ZKMigrating, 1)
	op.rests()
	added := slices.DeleteFunc(strings.SplitAfter(op.files([]int32{restored})[restored], "\n"), func(line string) bool {
		return strings.Contains(originals[restored], line)
	})
	op.restartWithFile(other, originals[other]+strings.Join(added, ""))
	op.until("the takeover", 2*time.Minute, func() bool {
		return strings.Contains(string(op.znode("/controller").Data), `"version":2,"brokerid":300`)
	})
	// A stop during the startup halts the broker, and its znode would make the next start fail.
	if _, err := c.WaitLog(t.Context(), other, "server.log", regexp.MustCompile(`KafkaServer id=\d+\] started`)); err != nil {
		t.Fatal(err)
	}
	op.restartWithFile(other, originals[other])
	op.until("the status offers the restart", 2*time.Minute, func() bool {
		s := op.status()
		id, _ := s.OfferedRestart()
		return id == other && s.Critical() && strings.Contains(s.Story.Headline, "running in ZooKeeper mode")
	})
	t.Log(op.run("status", op.name))
	op.approveNodePlan("restart", "--node", fmt.Sprint(other))
	op.untilModes(cluster.ZKMigrating, 2)
	op.until("the end of the restart", 2*time.Minute, func() bool { return op.status().Plan.Name == string(cluster.Load) })
	op.must("resume", op.name)
	op.drive(4*time.Minute, complete(cluster.Load))
}

func (op *operator) awaitRestoration(id int32) {
	op.t.Helper()
	op.until("the restoration", 3*time.Minute, func() bool {
		s := op.status()
		return s.Blocked != nil && strings.Contains(s.Blocked.What, "was restored")
	})
	if op.t.Log(op.run("status", op.name)); !op.brokerRuns(id) {
		op.t.Fatalf("broker %d is down", id)
	}
}

func (op *operator) restartWithFile(id int32, file string) {
	op.t.Helper()
	op.stopsAll([]int32{id})
	write(op.t, op.c.PropertiesPath(id), file)
	op.startsAll([]int32{id})
}
