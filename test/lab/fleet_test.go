package lab_test

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/kafka/cluster"
	"migrator/internal/preflight/readiness"
	"migrator/internal/rehearse/lab"
)

func TestFleet_ReportsAStoppedBrokerOnceAndPausesARoll(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	options := lab.YAMLOptions{Name: "payments", Soak: "1h", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"}
	op := newOperator(t, c, options)
	op.fill(adminOf(t, c), "orders", c.BrokerIDs(), 1)
	op.awaitOffer("initial")

	if err := c.Stop(t.Context(), "3"); err != nil {
		t.Fatal(err)
	}
	op.until("the service has seen the stop", time.Minute, func() bool { return op.status().Story.Problem == status.NodeDown })
	file := filepath.Join(t.TempDir(), "readiness.json")
	_, text, _ := runMigrator(t.Context(), t, "preflight", "--config", writeFile(t, c.MigrationsYAML(options)), "--report", file)
	t.Log(text, op.must("fleet", "readiness"))
	for source, doc := range map[string]string{"preflight": read(t, file), "the service": op.must("fleet", "readiness", "--json")} {
		got := decodeJSON[readiness.Report](t, doc).Clusters[0]
		if got.Verdict != readiness.Blocked || len(got.Causes) != 1 || got.Causes[0].ID != string(status.NodeDown) || got.Estimate.BrokerRestarts != 6 {
			t.Errorf("%s: %s, causes %+v, estimate %+v", source, got.Verdict, got.Causes, got.Estimate)
		}
	}
	op.startsAll([]int32{3})

	op.approveWave("initial")
	op.approveWave("load")
	op.untilModes(cluster.ZKMigrating, 1)
	op.must("fleet", "pause")
	op.until("the roll is paused", 3*time.Minute, func() bool { return op.status().RunStatus == status.Paused })
	op.kill()
	op.start()
	op.until("the fleet resumes after a crash", 2*time.Minute, func() bool { exit, _, _ := op.run("fleet", "resume"); return exit == 0 })
	op.awaitOffer("hybrid")
}

func (op *operator) awaitOffer(plan string) (review waves.Review) {
	op.t.Helper()
	op.until("the review has the plan "+plan, 4*time.Minute, func() bool {
		review = decodeJSON[waves.Review](op.t, op.must("fleet", "review", "--json"))
		return len(review.Groups) == 1 && review.Groups[0].Plan == plan
	})
	return review
}

func (op *operator) approveWave(plan string) {
	op.t.Helper()
	digest := op.awaitOffer(plan).Digest
	op.t.Log(op.must("fleet", "review"), op.must("fleet", "approve", "--wave", "1", "--digest", digest))
}

func decodeJSON[T any](t *testing.T, text string) (out T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &out); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return out
}
