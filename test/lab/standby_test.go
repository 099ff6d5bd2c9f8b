package lab_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/server/client"
)

// The service's host is lost twice: while a broker is stopped, and during the soak.
func TestStandby_RestartsTheStoppedBrokerAndKeepsTheSoak(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{})
	first := newOperator(t, c, lab.YAMLOptions{Name: "payments", Soak: "30s", DrillKinds: []string{"clean"}, PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m"})
	first.drive(3*time.Minute, complete(cluster.Initial))
	started := first.starts(c.BrokerIDs())
	first.mirror = t.TempDir()
	first.dies(death{orchestrate.AfterEffect, plan.Stop})

	second := first.standby()
	if exit, out, errs := runMigratorWith(t.Context(), t, nil, "service", "take-over", "--data", t.TempDir(),
		"--mirror", first.mirror); exit != 3 {
		t.Errorf("take-over from a running service exited %d: %s%s", exit, out, errs)
	}
	offered := first.drive(time.Minute, func(s status.Status) bool { return s.RunStatus == status.NeedsApproval })
	_, before, _ := first.run("migration", "history", "payments", "--json")
	first.advance(offered)
	first.until("the service has died with a broker stopped", time.Minute, func() bool { return first.died(0) })
	lost := first.loseData()
	down := slices.IndexFunc(c.BrokerIDs(), func(id int32) bool { return !first.brokerRuns(id) })
	if down < 0 {
		t.Fatal("no broker is stopped")
	}
	id := c.BrokerIDs()[down]
	second.until("the standby has started the broker", time.Minute, func() bool { return first.brokerRuns(id) })
	t.Logf("broker %d was started %s after the loss", id, time.Since(lost).Round(100*time.Millisecond))
	second.until("the broker has registered", time.Minute, func() bool { return first.znode("/brokers/ids/"+fmt.Sprint(id)).Czxid != 0 })
	t.Logf("broker %d was registered %s after the loss", id, time.Since(lost).Round(100*time.Millisecond))
	second.drive(4*time.Minute, complete(cluster.Load))
	second.startedSince(started, 1)

	stale := t.TempDir()
	second.signal(syscall.SIGSTOP)
	err := os.CopyFS(stale, os.DirFS(second.mirror))
	second.signal(syscall.SIGCONT)
	if err != nil {
		t.Fatal(err)
	}
	soaking := second.drive(5*time.Minute, func(s status.Status) bool { return s.Soak != nil && s.Soak.ElapsedSeconds >= 15 })
	second.kill()
	second.loseData()
	second.standbyRefuses(stale)
	third := second.standby()
	third.answers()
	if s := third.status(); s.Soak == nil || s.Soak.ElapsedSeconds == 0 || s.Seq < soaking.Seq {
		t.Errorf("after the takeover, the soak is %+v at entry %d; before it was %+v at entry %d", s.Soak, s.Seq, soaking.Soak, soaking.Seq)
	}
	third.drive(5*time.Minute, finished)
	third.leavesEvidence()
	_, after, _ := third.run("migration", "history", "payments", "--json")
	if len(before) < 1000 || !strings.HasPrefix(after, before[:len(before)-100]) {
		t.Errorf("the last journal does not begin with the first:\n%.500s\n%.500s", before, after)
	}
}

// standby starts another service on the same mirror, with an empty data directory.
func (op *operator) standby() *operator {
	other := &operator{t: op.t, c: op.c, name: op.name, config: op.config, mirror: op.mirror, data: filepath.Join(op.t.TempDir(), "data"), listen: porttest.Reserve(op.t)}
	other.client = client.New("http://"+other.listen, config.Secret{})
	other.launch()
	op.t.Cleanup(func() {
		if other.serve != nil {
			other.kill()
		}
	})
	return other
}

func (op *operator) loseData() time.Time {
	op.t.Helper()
	if err := os.RemoveAll(op.data); err != nil {
		op.t.Fatal(err)
	}
	return time.Now()
}

func (op *operator) brokerRuns(id int32) bool {
	op.t.Helper()
	runs, err := op.c.Running(op.t.Context(), fmt.Sprint(id))
	if err != nil {
		op.t.Fatal(err)
	}
	return runs
}

// standbyRefuses runs a standby on an outdated mirror until it logs why it does not take over.
// Only that cause names both the last lock holder and the take-over command.
func (op *operator) standbyRefuses(mirror string) {
	op.t.Helper()
	marker := decodeAs[struct{ Owner string }](op.t, string(op.znode("/migrator/journal").Data))
	ctx, cancel := within(op.t.Context(), time.Minute)
	defer cancel()
	serve := exec.CommandContext(ctx, migratorBinary(), "serve", "--config", op.config, "--data", op.t.TempDir(), "--mirror", mirror, "--listen", porttest.Reserve(op.t))
	log, err := serve.StderrPipe()
	if err == nil {
		err = serve.Start()
	}
	if err != nil {
		op.t.Fatal(err)
	}
	defer func() { cancel(); _ = serve.Wait() }() // Wait returns "signal: killed"
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if op.t.Log(lines.Text()); mentionsAll(lines.Text(), marker.Owner, "migrator service take-over") {
			return
		}
	}
	op.t.Fatal("the standby did not reject the outdated mirror")
}
