package lab_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
	"migrator/internal/remote/noderead"
	"migrator/internal/server/notify"
)

// failover is a migration whose stop commands return only when the test allows it.
type failover struct {
	*operator // the active service
	release   string
	alerts    chan notify.Message
	stopped   int32
}

// Each failure strikes the active service while it has a broker stopped.
func TestStandby_ReplacesAServiceThatCannotAct(t *testing.T) {
	nightly(t)
	t.Parallel()
	f := startFailover(t)
	former := f.operator
	f.survive("the journal cannot be written", f.config, f.limitFileSize)
	f.survive("the service exits at each start", f.config, f.crashLoop)
	f.rejectRivals(former)
	f.survive("the mirror is full", f.config, f.fillMirror)
	if err := os.Remove(filepath.Join(f.mirror, "filler")); err != nil {
		t.Fatal(err)
	}
	f.surviveWithoutTheCluster()
	f.reloadsInARoll()
	f.alert(notify.Resolved)
	f.readsLogLoading()
}

func startFailover(t *testing.T) *failover {
	c := startCluster(t, lab.Options{})
	f := &failover{release: filepath.Join(t.TempDir(), "release"), alerts: make(chan notify.Message, 100)}
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if m := (notify.Message{}); json.NewDecoder(r.Body).Decode(&m) == nil && m.Incident != "" {
			f.alerts <- m
		}
	}))
	t.Cleanup(hook.Close)
	mirror := t.TempDir()
	if err := syscall.Mount("none", mirror, "tmpfs", 0, "size=16m"); err != nil {
		t.Fatalf("mount a small volume, which needs root: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(mirror, syscall.MNT_DETACH) }) // TempDir reports a failure
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "5m", Soak: "77h", CanaryInterval: "500ms"})
	yaml = strings.ReplaceAll(yaml, "stop: [", `stop: [sh, -c, '"$@" && while [ -d "$(dirname "$0")" ] && ! rm "$0" 2>/dev/null; do sleep 0.2; done', `+f.release+", ")
	f.operator = newOperatorOf(t, c, "payments", yaml+fmt.Sprintf("    notify: {receivers: [{name: pager, kind: webhook, url: %q}]}\n", hook.URL))
	f.drive(3*time.Minute, complete(cluster.Initial))
	f.kill()
	f.mirror = mirror
	f.start()
	return f
}

// survive injects a failure, and requires that a standby with the given file starts the stopped broker.
// fail returns what must happen until then.
func (f *failover) survive(what, config string, fail func() (meanwhile func(standby *operator))) {
	template := *f.operator
	template.config = config
	next := template.standby()
	f.awaitStop()
	failed, meanwhile := time.Now(), fail()
	write(f.t, f.release, "")
	next.until("the standby starts the broker when "+what, time.Minute, func() bool {
		meanwhile(next)
		return f.brokerRuns(f.stopped)
	})
	f.t.Logf("figure: %s: broker %d runs again after %s", what, f.stopped, time.Since(failed).Round(time.Second))
	next.answers()
	if f.serve != nil {
		_ = f.serve.Process.Kill() // it may have started the broker itself, and then exited
		f.t.Logf("the failed service has ended: %v", <-f.ended)
		f.serve = nil
	}
	if f.operator = next; len(f.alerts) > 0 {
		f.t.Errorf("an alert was sent without need: %+v", <-f.alerts)
	}
}

func (f *failover) awaitStop() {
	f.drive(4*time.Minute, func(s status.Status) bool {
		behind := slices.ContainsFunc(s.Conditions(), func(c status.Condition) bool { return c.ID == status.MirrorBehind })
		if s.Step == nil || len(s.Step.Batch) != 1 || behind {
			return false
		}
		f.stopped = s.Step.Batch[0]
		return !f.brokerRuns(f.stopped)
	})
}

// supervise starts the service again when it has exited, as systemd does.
func (f *failover) supervise(*operator) {
	select {
	case err := <-f.ended:
		f.t.Log("restarting the service after:", err)
		f.launch()
	default:
	}
}

// limitFileSize fails the next append. On a full disk, that happens only when the journal must grow.
func (f *failover) limitFileSize() func(*operator) {
	if out, err := exec.CommandContext(f.t.Context(), "prlimit", "--fsize=8192", "--pid", fmt.Sprint(f.serve.Process.Pid)).CombinedOutput(); err != nil {
		f.t.Fatalf("prlimit: %v: %s", err, out)
	}
	return f.supervise
}

// crashLoop occupies the service's port, so that each start writes a heartbeat and then fails.
func (f *failover) crashLoop() func(*operator) {
	f.kill()
	port, err := net.Listen("tcp", f.listen)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = port.Close() })
	f.launch()
	return f.supervise
}

func (f *failover) fillMirror() func(*operator) {
	f.kill()
	if err := os.WriteFile(filepath.Join(f.mirror, "filler"), make([]byte, 16<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		f.t.Fatalf("the mirror is not full: %v", err)
	}
	return func(*operator) {}
}

func (f *failover) surviveWithoutTheCluster() {
	complete, err := os.ReadFile(f.config)
	if err != nil {
		f.t.Fatal(err)
	}
	partial := filepath.Join(f.t.TempDir(), "migrations.yaml")
	write(f.t, partial, strings.NewReplacer("payments", "other", f.c.ZooKeeperConnect(), f.c.ZooKeeperConnect()+"/other").Replace(string(complete)))
	f.survive("the standby's file lacks the cluster", partial, func() func(*operator) {
		f.kill()
		reloaded := false
		return func(standby *operator) {
			if reloaded {
				return
			}
			if m := f.alert(notify.Critical); !slices.Equal(m.Conditions[0].Nodes, []int32{f.stopped}) {
				f.t.Errorf("the alert does not name the stopped broker: %+v", m)
			}
			write(f.t, partial, string(complete))
			standby.signal(syscall.SIGHUP)
			reloaded = true
		}
	})
}

// reloadsInARoll changes a gate and the soak while a broker is stopped, and completes the plan hybrid.
func (f *failover) reloadsInARoll() {
	f.awaitStop()
	yaml, err := os.ReadFile(f.config)
	if err != nil {
		f.t.Fatal(err)
	}
	write(f.t, f.config, replaceText(f.t, replaceText(f.t, string(yaml), "gates: {", "gates: {max_fact_age: 40s, "), "77h", "78h"))
	f.signal(syscall.SIGHUP)
	f.until("the status names the changes", time.Minute, func() bool { return len(f.status().Reminders(status.ConfigUnapplied)) == 1 })
	_, shown, _ := f.ask("status", f.name)
	f.t.Log(shown)
	s := f.drive(5*time.Minute, func(s status.Status) bool {
		write(f.t, f.release, "")
		return offers("dual-write")(s)
	})
	if len(s.Reminders(status.ConfigUnapplied)) > 0 || !strings.Contains(s.Story.Headline, "78") {
		f.t.Errorf("the offer is %q, and not applied are: %v", s.Story.Headline, s.Reminders(status.ConfigUnapplied))
	}
}

func (f *failover) alert(kind notify.Kind) notify.Message {
	begun := time.Now()
	f.until("an alert arrives", time.Minute, func() bool { return len(f.alerts) > 0 })
	m := <-f.alerts
	f.t.Logf("after %s: %s: %s | %s | %s", time.Since(begun).Round(time.Second), m.Kind, m.Headline, m.Why, m.ToDo)
	if m.Kind != kind || m.Migration != f.name {
		f.t.Fatalf("got %+v, want a message of the kind %s", m, kind)
	}
	return m
}

// rejectRivals checks that ZooKeeper stops two processes that see no heartbeat of the active service.
func (f *failover) rejectRivals(former *operator) {
	t, holder, silent := f.t, fmt.Sprint("pid ", f.serve.Process.Pid), f.t.TempDir()
	f.signal(syscall.SIGSTOP)
	err := os.CopyFS(silent, os.DirFS(f.mirror))
	if f.signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	if exit, out, errs := runMigratorWith(t.Context(), t, nil, "service", "take-over", "--data", t.TempDir(),
		"--mirror", silent, "--config", f.config); exit != 3 || !strings.Contains(out+errs, holder) {
		t.Errorf("take-over beside a lock holder exited %d: %s%s", exit, out, errs)
	}

	ctx, cancel := within(t.Context(), time.Minute)
	defer cancel()
	unmounted := t.TempDir()
	serve := exec.CommandContext(ctx, migratorBinary(), "serve", "--config", f.config, "--data", former.data, "--mirror", unmounted, "--listen", former.listen)
	log, err := serve.StderrPipe()
	if err = errors.Join(err, serve.Start()); err != nil {
		t.Fatal(err)
	}
	defer func() { cancel(); _ = serve.Wait() }() // Wait returns "signal: killed"
	line, _ := bufio.NewReader(log).ReadString('\n')
	if written, _ := os.ReadDir(unmounted); !strings.Contains(line, holder) || len(written) > 0 {
		t.Errorf("a former owner without its mirror wrote %v and logged: %s", written, line)
	}
}

// readsLogLoading compares the progress that migrator reads with Kafka's own count, at a broker's last start.
func (f *failover) readsLogLoading() {
	log, err := os.ReadFile(f.c.LogPath(1, "server.log"))
	if err != nil {
		f.t.Fatal(err)
	}
	var s noderead.Summary
	for line := range bytes.Lines(log) {
		if e, ok := noderead.Parse(line); ok && e.Kind != noderead.StartedKRaft {
			s.Add([]noderead.Event{e})
		}
	}
	if got := s.Lines().Loading; got.Logs == 0 || got.Logs != got.Total {
		f.t.Errorf("the broker's log loading reads as %+v", got)
	}
}
