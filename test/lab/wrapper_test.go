package lab_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/lab"
)

// container writes a prefix that runs its arguments behind a name, with busybox
// and nothing else; while the file gone exists there is no such container.
func container(t *testing.T) (prefix, gone string) {
	t.Helper()
	dir := t.TempDir()
	tools, prefix, gone := filepath.Join(dir, "bin"), filepath.Join(dir, "container"), filepath.Join(dir, "gone")
	if err := os.Mkdir(tools, 0o755); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("busybox", "--install", "-s", tools).CombinedOutput(); err != nil {
		t.Fatalf("busybox is needed: %v: %s", err, out)
	}
	write(t, prefix, "#!/bin/sh\ntest ! -e "+gone+" || { echo No such container: $1 >&2; exit 1; }\nshift\nexec env PATH="+tools+" \"$@\"\n")
	if err := os.Chmod(prefix, 0o755); err != nil {
		t.Fatal(err)
	}
	return prefix, gone
}

// TestBehindAWrapper goes to the end of load and back with brokers that only a prefix
// leads to, into an environment that has busybox and nothing else; controllers
// are local. While the prefix fails with the exit code of a `running` that says
// no, as docker does whose container is gone, nothing is taken for stopped.
func TestBehindAWrapper(t *testing.T) {
	nightly(t)
	t.Parallel()
	prefix, gone := container(t)
	c := startCluster(t, lab.Options{Brokers: 2})
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m", DrillKinds: []string{"clean"}})
	yaml = strings.Replace(yaml, "{kind: local}", "{kind: wrapper, argv: ["+prefix+", \"broker-{id}\"]}", 1)
	op := newOperatorOf(t, c, "payments", yaml)
	originals, before := op.files(c.BrokerIDs()), op.starts(c.BrokerIDs())
	op.drive(8*time.Minute, complete(cluster.Load))

	write(t, gone, "")
	endContainerShells(t, gone)
	op.until("a gate says what is wrong with the way to the brokers", time.Minute, func() bool {
		s := op.status()
		if s.RunStatus == status.Blocked {
			t.Fatalf("blocked: %+v", *s.Blocked)
		}
		return slices.ContainsFunc(s.Gates, func(g status.Gate) bool {
			if g.Verdict == "fail" {
				t.Fatalf("%s failed: %s", g.Name, g.Evidence)
			}
			return g.Verdict == "unknown" && strings.Contains(g.Evidence, "No such container")
		})
	})
	if err := os.Remove(gone); err != nil {
		t.Fatal(err)
	}

	op.goesBack(cluster.Initial, originals)
	op.startedSince(before, 2) // once forward, once back
}

// endContainerShells kills what runs behind the prefix, as the removal of a container
// does. Otherwise the shell that watches a node keeps reporting its true state.
func endContainerShells(t *testing.T, gone string) {
	t.Helper()
	marker := []byte("PATH=" + filepath.Join(filepath.Dir(gone), "bin") + "\x00")
	processes, _ := filepath.Glob("/proc/[0-9]*")
	killed := 0
	for _, dir := range processes {
		environment, _ := os.ReadFile(filepath.Join(dir, "environ")) // it may have exited
		pid, _ := strconv.Atoi(filepath.Base(dir))
		if bytes.Contains(environment, marker) && syscall.Kill(pid, syscall.SIGKILL) == nil {
			killed++
		}
	}
	if killed == 0 {
		t.Fatal("no shell runs behind the prefix")
	}
}
