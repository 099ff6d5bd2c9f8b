package lab_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/rehearse/lab"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/server/client"
	"migrator/internal/zkread"
)

// releaseWithLockTakeover took over any lock that named its own store ID.
const releaseWithLockTakeover = "6685811"

func TestDataDirectoryCopy_NeverDrivesBesideOrAfterTheOriginal(t *testing.T) {
	nightly(t)
	t.Parallel()
	release := buildRelease(t, releaseWithLockTakeover)
	c := startCluster(t, lab.Options{})
	live := servedBy(t, release, c, "payments", c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "3m", CanaryInterval: "500ms"}))
	live.drive(3*time.Minute, complete(cluster.Initial))

	t.Log("the holder runs the earlier release")
	live.keepsLockBeside(live.copy(""), 40)

	t.Log("the holder is upgraded, and a copy runs the earlier release")
	earlier := live.copy(release) // which refuses the journal after the upgrade
	live.kill()
	live.release = ""
	live.start()
	live.showsGate("one-driver", "pass", "")
	live.keepsLockBeside(earlier, 20)

	t.Log("a copy is taken in the middle of a roll, and the holder continues")
	beforeRoll := live.starts(c.BrokerIDs())
	live.drive(3*time.Minute, func(status.Status) bool {
		_, migrating := live.property(c.BrokerIDs()[0], "zookeeper.metadata.migration.enable")
		return migrating
	})
	backup := live.copy("")
	backup.start()
	backup.showsGate("one-driver", "fail", strconv.Itoa(live.serve.Process.Pid))
	lock := live.znode("/migrator/driver").Czxid
	live.drive(4*time.Minute, complete(cluster.Load))
	if now := live.znode("/migrator/driver").Czxid; now != lock {
		t.Fatalf("the lock changed owner during the roll")
	}
	live.startedSince(beforeRoll, 1)

	t.Log("the holder's host hangs, and a current copy takes over after the session expires")
	standby := live.copy("")
	standby.start()
	standby.showsGate("one-driver", "fail", strconv.Itoa(live.serve.Process.Pid))
	live.signal(syscall.SIGSTOP)
	begun := time.Now()
	standby.showsGate("one-driver", "pass", "")
	t.Logf("the standby got the lock after %s", time.Since(begun).Round(100*time.Millisecond))
	for _, verb := range []string{"pause", "resume"} {
		if exit, out, errs := standby.run(verb, "payments"); exit != 0 {
			t.Fatalf("%s exited %d: %s%s", verb, exit, out, errs)
		}
	}
	resumed := standby.status().Seq
	standby.until("the marker has the standby's entries", 30*time.Second, func() bool {
		return strings.Contains(string(standby.znode("/migrator/journal").Data), `"seq":`+strconv.FormatUint(resumed, 10)+",")
	})
	live.signal(syscall.SIGCONT)
	live.awaitStaleJournal()

	t.Log("a crashed service gets its own lock back without waiting")
	standby.kill()
	begun = time.Now()
	standby.start()
	standby.showsGate("one-driver", "pass", "")
	t.Logf("the restarted service got the lock after %s", time.Since(begun).Round(100*time.Millisecond))

	t.Log("the newest directory is lost, and the stale ones refuse although the lock is free")
	standby.kill()
	brokerStarts, controllerStarts := live.starts(c.BrokerIDs()), live.starts(c.ControllerIDs())
	live.until("the lock is free", time.Minute, func() bool { return live.znode("/migrator/driver").Czxid == 0 })
	canary := live.znode("/config/topics/__migrator_canary")
	backup.kill()
	backup.start()
	for _, stale := range []*operator{backup, live} {
		stale.awaitStaleJournal()
		stale.until("the stale service is blocked", 30*time.Second, func() bool { return stale.status().RunStatus == status.Blocked })
		exit, out, errs := stale.run("status", "payments", "--exit-code")
		t.Log(out, errs)
		if b := stale.status().Blocked; exit != 3 || b == nil || b.Gate != gates.OneDriver || b.ToDo != gates.StaleJournalAction {
			t.Errorf("status exited %d, want 3 and the way forward", exit)
		}
		if exit, out, errs := stale.run("retry", "payments"); exit != 3 || !strings.Contains(out+errs, gates.StaleJournalAction) {
			t.Errorf("retry exited %d, want a refusal: %s%s", exit, out, errs)
		}
	}
	backup.polls(30)
	if now := live.znode("/config/topics/__migrator_canary"); canary.Czxid == 0 || now.Version != canary.Version {
		t.Errorf("a stale service ran the canary: its config went from version %d to %d", canary.Version, now.Version)
	}
	live.startedSince(controllerStarts, 0)

	t.Log("an empty data directory adopts the cluster")
	if err := os.RemoveAll(standby.data); err != nil {
		t.Fatal(err)
	}
	standby.start()
	standby.drive(2*time.Minute, func(s status.Status) bool {
		return s.RunStatus == status.NeedsApproval && s.Plan.Phase == cluster.Hybrid
	})
	live.startedSince(brokerStarts, 0)
	live.startedSince(controllerStarts, 1) // the earlier release has not suspended their leader rebalancing
}

func (op *operator) awaitStaleJournal() {
	op.t.Helper()
	op.until("the service finds its journal out of date", 30*time.Second, func() bool {
		stale := observedFact[facts.Driver](op, "Driver").Stale
		return stale != "" && gateMentions(op.status(), gates.OneDriver, "fail", stale)
	})
}

// copy returns a service, not yet started, on a crash-consistent copy of the data directory.
func (op *operator) copy(release string) *operator {
	op.t.Helper()
	other := &operator{t: op.t, c: op.c, name: op.name, release: release, config: op.config, data: filepath.Join(op.t.TempDir(), "data"), listen: porttest.Reserve(op.t)}
	other.client = client.New("http://"+other.listen, config.Secret{})
	op.signal(syscall.SIGSTOP)
	err := os.CopyFS(other.data, os.DirFS(op.data))
	op.signal(syscall.SIGCONT)
	if err != nil {
		op.t.Fatal(err)
	}
	op.t.Cleanup(func() {
		if other.serve != nil {
			other.kill()
		}
	})
	return other
}

func (op *operator) signal(sig syscall.Signal) {
	op.t.Helper()
	if err := op.serve.Process.Signal(sig); err != nil {
		op.t.Fatal(err)
	}
}

// keepsLockBeside runs another service for a number of polls. The lock znode must
// stay the same one throughout.
func (op *operator) keepsLockBeside(other *operator, polls int) {
	op.t.Helper()
	before := op.znode("/migrator/driver")
	other.start()
	other.showsGate("one-driver", "fail", strconv.Itoa(op.serve.Process.Pid))
	other.polls(polls)
	if after := op.znode("/migrator/driver"); before.Czxid == 0 || after.Czxid != before.Czxid {
		op.t.Fatalf("the lock changed owner: created at zxid %d, now at %d", before.Czxid, after.Czxid)
	}
	other.kill()
}

// polls waits until the service has read the driver lock n more times.
func (op *operator) polls(n int) {
	op.t.Helper()
	seen := map[int64]bool{}
	op.until("the service polls the cluster", 2*time.Minute, func() bool {
		for _, g := range op.status().Gates {
			if g.Name == "one-driver" && g.ObservedAt != nil {
				seen[g.ObservedAt.UnixNano()] = true
			}
		}
		return len(seen) > n
	})
}

// znode returns the zero value for a path that does not exist.
func (op *operator) znode(path string) zkread.Znode {
	op.t.Helper()
	r := op.openZooKeeper()
	defer r.Close()
	found, err := r.Znodes(op.t.Context(), []string{path})
	if err != nil {
		op.t.Fatal(err)
	}
	return found[path]
}
