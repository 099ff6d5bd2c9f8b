package lab_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
)

// tails are the processes that follow the logs of these nodes, the oldest first.
func tails(t *testing.T, c *lab.Cluster, nodes ...int32) []int {
	t.Helper()
	commands, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	var pids []int
	for _, path := range commands {
		line, err := os.ReadFile(path)
		if err != nil || !bytes.HasPrefix(line, []byte("tail\x00")) {
			continue
		}
		for _, id := range nodes {
			if bytes.Contains(line, []byte(c.LogPath(id, "server.log")+"\x00")) {
				pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))
				if err != nil {
					t.Fatal(err)
				}
				pids = append(pids, pid)
			}
		}
	}
	slices.SortFunc(pids, func(a, b int) int { return cmp.Compare(begun(a), begun(b)) })
	return pids
}

// begun is when a process began, in ticks since the machine's start; 0 of one that has ended.
func begun(pid int) int64 {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, _ := strings.Cut(string(stat), ") ")
	if fields := strings.Fields(rest); len(fields) > 19 {
		ticks, _ := strconv.ParseInt(fields[19], 10, 64)
		return ticks
	}
	return 0
}

// TestLogsByCommand migrates up to `load` with logs that tail brings. One tail
// is killed on the way: its broker must pass by two other signals. No tail stays
// when its node is done, nor when the service is killed.
func TestLogsByCommand(t *testing.T) {
	nightly(t)
	t.Parallel()
	c := startCluster(t, lab.Options{Brokers: 2})
	yaml := c.MigrationsYAML(lab.YAMLOptions{Name: "payments", Soak: "5s", PollInterval: "500ms", GoodPolls: 2, StepTimeout: "2m"})
	op := newOperatorOf(t, c, "payments", strings.ReplaceAll(yaml, "      logs: [", `      logs: [tail, -q, -n, "0", -F, `))
	before := op.starts(c.BrokerIDs())
	op.drive(4*time.Minute, complete(cluster.Initial))

	var cut, whole int32
	op.drive(4*time.Minute, func(s status.Status) bool {
		for _, id := range c.BrokerIDs() {
			// The older one is heard by the step's gates; the stop has one of its own.
			if pids := tails(t, c, id); cut == 0 && len(pids) == 2 {
				if err := syscall.Kill(pids[0], syscall.SIGKILL); err != nil {
					t.Fatal(err)
				}
				cut, whole = id, c.BrokerIDs()[0]+c.BrokerIDs()[1]-id
				t.Logf("killed the tail of broker %d", id)
			}
		}
		return complete(cluster.Load)(s)
	})
	if cut == 0 {
		t.Fatal("no tail of a broker was seen")
	}
	op.startedSince(before, 1)
	stops := fmt.Sprintf("%+v", op.outcomesOf(plan.Stop))
	if !strings.Contains(stops, fmt.Sprintf("[KafkaServer id=%d] shut down completed", whole)) && !strings.Contains(stops, fmt.Sprintf("App info kafka.server for %d unregistered", whole)) {
		t.Errorf("the last line of broker %d was not heard:\n%s", whole, stops)
	}
	// When it passes, this gate names only a node whose server log is incomplete.
	var passes []string
	for _, step := range op.evidence().Steps {
		for _, v := range step.After {
			if v.Gate == gates.NoFatal {
				passes = append(passes, v.Evidence)
			}
		}
	}
	if anyMentions(passes, brokerName(whole)) || !anyMentions(passes, brokerName(cut)) {
		t.Errorf("want an incomplete server log only on broker %d: %q", cut, passes)
	}
	op.until("the brokers' tails have ended", time.Minute, func() bool { return len(tails(t, c, c.BrokerIDs()...)) == 0 })
	if n := len(tails(t, c, c.ControllerIDs()...)); n != 3 {
		t.Errorf("%d tails of controllers, want one each", n)
	}
	op.kill()
	op.until("no tail outlives the service", 10*time.Second, func() bool { return len(tails(t, c, c.ControllerIDs()...)) == 0 })
}
