package lab_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

func TestHold_LeavesAWorkingZooKeeperCluster(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	yaml := quick()
	yaml.Name = "payments"
	op, conn := newOperator(t, c, yaml), connectZooKeeper(t, c)
	originals := op.files(c.BrokerIDs())
	exists := func(path string) bool {
		_, _, err := conn.Get(path)
		return !errors.Is(err, zk.ErrNoNode)
	}
	op.drive(4*time.Minute, func(s status.Status) bool {
		restarted := s.BrokersIn(cluster.ZKMigrating)
		return len(restarted) == 1 && s.Step != nil && s.Step.StoppedNode() && !slices.Contains(s.Step.Batch, restarted[0])
	})
	op.must("pause", op.name)
	op.until("the pause", time.Minute, func() bool { return op.status().RunStatus == status.Paused })
	op.kill()
	op.start()

	const request = "/admin/preferred_replica_election"
	op.plant(request, `{"version":1,"partitions":[{"topic":"`+cluster.HoldTopic+`","partition":0}]}`)
	op.until("the service deletes the request", time.Minute, func() bool { return !exists(request) })
	if _, history, _ := op.run("migration", "history", op.name); !strings.Contains(history, "election request") {
		t.Errorf("the deletion is not journaled:\n%s", history)
	}
	op.unplant("/controller")
	op.until("a broker is elected", time.Minute, func() bool { return exists("/controller") })
	op.polls(20)
	if _, err := adminOf(t, c).CreateTopic(t.Context(), 1, 2, nil, "on-hold"); err != nil || op.znode("/controller").EphemeralOwner == 0 {
		t.Fatalf("no broker is the controller: %v", err)
	}
	t.Log(op.run("status", op.name))
	if s := op.status(); len(s.Faults()) > 0 || len(s.BrokersIn(cluster.ZKMigrating)) != 2 {
		t.Errorf("on hold: %+v", s.Problems)
	}
	if reminders := op.status().Reminders(); !strings.Contains(strings.Join(reminders, " "), "delete "+cluster.HoldZnode) {
		t.Errorf("the paused status does not name the placeholder: %q", reminders)
	}
	if op.goesBack(cluster.Initial, originals); exists(cluster.HoldZnode) {
		t.Error("the revert has left the placeholder")
	}
}
