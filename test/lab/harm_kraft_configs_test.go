package lab_test

import (
	"errors"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

func TestRevert_WaitsUntilAKRaftOnlyTopicConfigIsRemoved(t *testing.T) {
	nightly(t)
	t.Parallel()
	all := startTenants(t, lab.Options{})
	op := all.op
	originals := op.files(op.c.BrokerIDs())
	op.drive(4*time.Minute, complete(cluster.Load))
	alter := func(change kadm.IncrementalOp) {
		configs := []kadm.AlterConfig{{Op: change, Name: "remote.log.copy.disable", Value: new("true")}}
		var refusal error
		// A broker that has just started answers by itself, until it has heard from the KRaft controller.
		op.until("the controller answers", time.Minute, func() bool {
			responses, err := all.admin.AlterTopicConfigs(t.Context(), configs, "app-1")
			all.check(err)
			refusal = firstOf(responses)
			return !errors.Is(refusal, kerr.UnknownTopicOrPartition) && !errors.Is(refusal, kerr.InvalidConfig)
		})
		all.check(refusal)
	}
	alter(kadm.SetConfig)
	op.await("the warning", func(s status.Status) bool { return s.Revert.Discouraged() })

	op.stopsAll([]int32{1})
	all.check(op.c.Start(t.Context(), "1"))
	_, err := op.c.WaitLog(t.Context(), 1, "server.log", regexp.MustCompile("It is invalid to set"))
	all.check(err)
	op.until("the exit of broker 1", time.Minute, func() bool {
		running, err := op.c.Running(t.Context(), "1")
		return err == nil && !running
	})
	alter(kadm.DeleteConfig)
	op.await("the removal", func(s status.Status) bool { return !s.Revert.Discouraged() })
	startAndWait(t, op.c, "1")

	alter(kadm.SetConfig)
	held := false
	op.whileReverting = func(s status.Status) {
		if !held && slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return g.Name == gates.ZooKeeperConfigs && g.Verdict == "fail" }) {
			held = true
			alter(kadm.DeleteConfig)
		}
	}
	op.goesBack(cluster.Initial, originals)
	if !held {
		t.Error("the gate did not hold the revert")
	}
}
