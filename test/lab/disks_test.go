package lab_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
)

func TestDisks_SlowLogLoadingOutlastsTheStepTimeout(t *testing.T) {
	nightly(t)
	t.Parallel()
	const stepTimeout = 45 * time.Second
	options := quick()
	options.Name, options.StepTimeout = "payments", stepTimeout.String()
	c := startCluster(t, lab.Options{Brokers: 3})
	op := newOperator(t, c, options)
	op.drive(3*time.Minute, complete(cluster.Initial))
	if err := canary.CreateTopic(t.Context(), canary.Cluster{Bootstrap: c.Bootstrap()}, "orders", 400, 3, 2); err != nil {
		t.Fatal(err)
	}
	s := op.drive(3*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.StoppedNode() })
	step, id := s.Step.ID, s.Step.Batch[0]

	// A slow disk: the broker runs only until it has loaded another log.
	loaded := func() int {
		log, _ := os.ReadFile(c.LogPath(id, "server.log")) // an unreadable log fails by the deadline below
		return bytes.Count(log, []byte("Completed load of Log"))
	}
	var begun time.Time
	for begun.IsZero() || time.Since(begun) < stepTimeout*3/2 {
		for before, deadline := loaded(), time.Now().Add(time.Minute); loaded() == before; op.pause(5 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatalf("the broker has stopped loading after %d logs", before)
			}
		}
		paused := c.Pause(t.Context(), fmt.Sprint(id))
		begun = cmp.Or(begun, time.Now())
		op.pause(stepTimeout / 3)
		s = op.status()
		if err := errors.Join(paused, c.Resume(t.Context(), fmt.Sprint(id))); err != nil || s.Blocked != nil {
			t.Fatalf("%v: %s", err, s.Detail)
		}
		t.Logf("%s: %s %s", s.Severity, s.Story.Headline, s.Story.Why)
	}
	op.drive(3*time.Minute, func(s status.Status) bool { return s.Step != nil && s.Step.ID != step })
}

func TestDisks_ARevertWaitsForTheDataOfTheLastInSyncReplica(t *testing.T) {
	nightly(t)
	t.Parallel()
	options := quick()
	options.Name = "payments"
	c := startCluster(t, lab.Options{Brokers: 3})
	op := newOperator(t, c, options)
	op.drive(8*time.Minute, offers("dual-write"))

	op.stopsAll([]int32{2, 3})
	op.killNode("1")
	dir := c.DataDir(1)
	if err := errors.Join(os.Rename(dir, dir+".unmounted"), os.Mkdir(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	startAndWait(t, c, "2", "3")
	op.until("the partitions are offline", time.Minute, func() bool {
		return op.status().Has(status.PartitionsOffline)
	})
	starts := op.starts([]int32{1})
	op.approveRevert()
	op.until("the gate holds the revert", time.Minute, func() bool {
		return slices.ContainsFunc(op.status().Gates, func(g status.Gate) bool {
			return g.Name == gates.ISRWithout && g.Verdict == "fail" && time.Since(*g.Since) > 10*time.Second
		})
	})
	_, shown, _ := op.ask("status", op.name)
	t.Log(shown)
	op.startedSince(starts, 0)

	if err := errors.Join(os.Remove(dir), os.Rename(dir+".unmounted", dir)); err != nil {
		t.Fatal(err)
	}
	op.drive(8*time.Minute, reverted)
}
