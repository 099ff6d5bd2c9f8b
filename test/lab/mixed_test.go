package lab_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// TestEveryWayInOneCluster: a broker over ssh, one behind a wrapper and one by
// hand, a controller here, one over ssh and one by hand; forward through soak
// and drills, back to plain ZooKeeper, and forward to the end.
func TestEveryWayInOneCluster(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	began := time.Now()
	_, configs := startHosts(t, c)
	prefix, _ := container(t)
	p := &person{folder: t.TempDir()}
	brokers, controllers := c.BrokerIDs(), c.ControllerIDs()
	ways := map[int32]string{
		brokers[0]:     fmt.Sprintf("access: {kind: ssh, config: %q}", configs+"/{id}"),
		brokers[1]:     fmt.Sprintf("access: {kind: wrapper, argv: [%q, \"node-{id}\"]}", prefix),
		brokers[2]:     p.access() + ", logs: none",
		controllers[1]: fmt.Sprintf("access: {kind: ssh, config: %q}", configs+"/{id}"),
		controllers[2]: p.access() + ", logs: none",
	}
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m", DrillKinds: []string{"clean", "crash"}})
	for id, way := range ways {
		node := fmt.Sprintf("- {id: %d, ", id)
		if !strings.Contains(yaml, node) {
			t.Fatalf("node %d is not in\n%s", id, yaml)
		}
		yaml = strings.Replace(yaml, node, node+way+", ", 1)
	}
	op := p.begins(t, c, "payments", yaml, []int32{brokers[2], controllers[2]})
	originals, before := op.files(brokers), op.starts(brokers)
	op.drive(10*time.Minute, complete(cluster.DualWrite))
	op.goesBack(cluster.Initial, originals)
	op.drive(12*time.Minute, finished)
	op.startedSince(before, 6) // twice forward, twice back, twice forward
	if s := op.status(); s.Canary == nil || s.Canary.Lost != 0 {
		t.Errorf("canary %+v at the end", s.Canary)
	}
	t.Logf("forward, back, and forward to the end in %s", time.Since(began).Round(time.Second))
}
