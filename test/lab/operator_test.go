package lab_test

import (
	"bufio"
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/rehearse/lab"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/server/client"
)

// operator plays a person with a shell: `migrator serve` as a process of its
// own, driven through the commands only.
type operator struct {
	t       *testing.T
	c       *lab.Cluster
	name    string
	config  string
	data    string
	listen  string
	mirror  string   // "" = none
	env     []string // more variables for the commands
	release string   // the migrator that serves; "" = the one under test
	client  *client.Client
	serve   *exec.Cmd
	ended   chan error // of serve
	kills   int
	drilled bool // a drill was tried again
	// deaths are where the service kills itself, one life after the other.
	deaths []death
	// whileReverting is called with each status seen during a revert.
	whileReverting func(status.Status)
	// pardons are how many blocks for an unclean stop a person lifts during a revert.
	pardons int
	// overrides counts those that frozen ISRs have needed.
	overrides int
	// thawed are the brokers with a frozen ISR that the test has restarted itself.
	thawed []int32
	// refused counts the elections refused before migrator was there, by log file.
	refused map[string]int
}

func newOperator(t *testing.T, c *lab.Cluster, o lab.YAMLOptions) *operator {
	t.Helper()
	o.CanaryInterval = or(o.CanaryInterval, "500ms") // ten records a second cost more than the rest of the service
	return newOperatorOf(t, c, o.Name, c.MigrationsYAML(o))
}

// newOperatorOf is an operator with a migrations.yaml of his own.
func newOperatorOf(t *testing.T, c *lab.Cluster, name, yaml string) *operator {
	t.Helper()
	return servedBy(t, "", c, name, yaml)
}

// servedBy is an operator whose service is another release.
func servedBy(t *testing.T, release string, c *lab.Cluster, name, yaml string) *operator {
	t.Helper()
	dir := t.TempDir()
	op := &operator{t: t, c: c, name: name, release: release, config: filepath.Join(dir, "migrations.yaml"), data: filepath.Join(dir, "data"), listen: porttest.Reserve(t), refused: refusedElections(c)}
	if err := os.WriteFile(op.config, []byte(yaml), 0o600); err != nil {
		t.Fatal(err)
	}
	op.client = client.New("http://"+op.listen, config.Secret{})
	op.start()
	t.Cleanup(func() {
		if op.serve != nil {
			op.kill()
		}
	})
	return op
}

// start runs the service and waits until it answers.
func (op *operator) start() {
	op.t.Helper()
	op.launch()
	op.answers()
}

func (op *operator) launch() {
	op.t.Helper()
	op.serve = exec.Command(cmp.Or(op.release, migratorBinary()), "serve", "--config", op.config, "--data", op.data, "--listen", op.listen)
	if op.mirror != "" {
		op.serve.Args = append(op.serve.Args, "--mirror", op.mirror)
	}
	if len(op.deaths) > 0 {
		op.serve = exec.Command(os.Args[0], op.config, op.data, op.listen, op.mirror)
		op.serve.Env = append(os.Environ(), deathEnv+"="+op.deaths[0].String())
	}
	op.serve.Stdout, op.serve.Stderr = os.Stderr, os.Stderr
	op.serve.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := op.serve.Start(); err != nil {
		op.t.Fatal(err)
	}
	serve, ended := op.serve, make(chan error, 1)
	op.ended = ended
	go func() { ended <- serve.Wait() }()
}

func (op *operator) answers() {
	op.t.Helper()
	op.until("the service answers", 20*time.Second, func() bool {
		exit, _, _ := op.ask("status", op.name, "--json")
		if exit != 0 && op.died(0) {
			op.start()
			return true
		}
		return exit == 0
	})
}

// kill ends the service at once, as a power cut would.
func (op *operator) kill() {
	op.t.Helper()
	if err := op.serve.Process.Kill(); err != nil {
		op.t.Fatal(err)
	}
	<-op.ended // it says "signal: killed"
	op.serve = nil
	op.kills++
}

// run gives a command to the service, once more when it died meanwhile as told.
func (op *operator) run(args ...string) (exit int, stdout, stderr string) {
	op.t.Helper()
	exit, stdout, stderr = op.ask(args...)
	patience := time.Duration(0)
	if exit == 5 {
		patience = 2 * time.Second // its connection ends before it is waited for
	}
	if !op.died(patience) {
		return exit, stdout, stderr
	}
	op.start()
	return op.run(args...)
}

func (op *operator) ask(args ...string) (exit int, stdout, stderr string) {
	op.t.Helper()
	ctx, cancel := within(op.t.Context(), time.Minute)
	defer cancel()
	return runMigratorWith(ctx, op.t, op.env, append(args, "--server", "http://"+op.listen)...)
}

// died says that the service has reached its death; any other end is a failure.
func (op *operator) died(patience time.Duration) bool {
	op.t.Helper()
	if op.serve == nil || len(op.deaths) == 0 {
		return false
	}
	select {
	case err := <-op.ended:
		if state, ok := op.serve.ProcessState.Sys().(syscall.WaitStatus); !ok || state.Signal() != syscall.SIGKILL {
			op.t.Fatalf("the service ended by itself: %v", err)
		}
		op.t.Log(time.Now().Format("15:04:05.0"), "the service died", op.deaths[0])
		op.deaths, op.serve = op.deaths[1:], nil
		op.kills++
		return true
	case <-time.After(patience):
		return false
	}
}

// status asks as the command line does, without a process for each question.
func (op *operator) status() status.Status {
	op.t.Helper()
	ctx, cancel := within(op.t.Context(), time.Minute)
	defer cancel()
	s, err := op.client.Status(ctx, op.name)
	if err == nil {
		return s
	}
	if !op.died(2 * time.Second) {
		op.t.Fatalf("status: %v", err)
	}
	op.start()
	return op.status()
}

// advance approves the offered plan. A busy machine answers late: what could not
// be read in time withdraws the plan, and it is offered again.
func (op *operator) advance(s status.Status) {
	op.t.Helper()
	name := s.Plan.Name
	op.until("the plan "+name+" is taken", time.Minute, func() bool {
		if s.RunStatus == status.NeedsApproval {
			exit, out, errs := op.run("advance", op.name, "--digest", s.Plan.Digest, "--confirm", op.name)
			switch exit {
			case 0:
				return true
			case 3, 4:
				op.t.Logf("advance exited %d: %s%s", exit, out, errs)
			default:
				op.t.Fatalf("advance %s exited %d: %s%s", s.Plan.Phase, exit, out, errs)
			}
		}
		s = op.status()
		return s.RunStatus == status.Executing || s.Plan != nil && s.Plan.Name != name
	})
}

// until polls a condition; what names it for the failure. The limit is for two
// idle cores, see slower.
func (op *operator) until(what string, limit time.Duration, holds func() bool) {
	op.t.Helper()
	deadline := time.Now().Add(slower * limit)
	for !holds() {
		if time.Now().After(deadline) {
			s, err := op.client.Status(op.t.Context(), op.name)
			op.t.Fatalf("not within %s: %s; the status (%v) is %s: %s", slower*limit, what, err, s.RunStatus, s.Detail)
		}
		op.pause(200 * time.Millisecond)
	}
}

func (op *operator) pause(d time.Duration) {
	select {
	case <-op.t.Context().Done():
		op.t.Fatal(op.t.Context().Err())
	case <-time.After(d):
	}
}

// drillsAgain: a drill measures seconds, and fails where the whole machine stood
// still for as long. A person tries it again, and believes the second failure.
func (op *operator) drillsAgain(s status.Status) bool {
	op.t.Helper()
	if op.drilled || failedAction(s).Kind != plan.RunDrill || s.Drill == nil || s.Drill.Verdict != "fail" {
		return false
	}
	op.drilled = true
	exit, out, errs := op.ask("retry", op.name)
	op.t.Logf("tried again (exit %d, %s%s): %s", exit, out, errs, s.Blocked.What)
	return exit == 0
}

// drive goes on until done says so; a blocked migration fails the test.
func (op *operator) drive(limit time.Duration, done func(status.Status) bool) status.Status {
	op.t.Helper()
	var s status.Status
	last := ""
	op.until("the migration gets where it should", limit, func() bool {
		s = op.status()
		if line := fmt.Sprintf("%s: %s", s.RunStatus, s.Detail); line != last {
			op.t.Log(time.Now().Format("15:04:05.0"), line)
			last = line
		}
		op.overrideFrozenISRs(s)
		if s.Plan != nil && s.Plan.Name == string(cluster.Load) { // Kafka can lose an ISR change at any takeover
			op.restartFrozenLeaders(s)
		}
		switch {
		case done(s):
			return true
		case s.RunStatus == status.Blocked && !op.drillsAgain(s):
			op.t.Fatalf("blocked: %+v", *s.Blocked)
		case s.RunStatus == status.NeedsApproval:
			op.advance(s)
		}
		return false
	})
	return s
}

// finished is the end of drive: the cluster runs without ZooKeeper.
func finished(s status.Status) bool { return s.RunStatus == status.Finished }

// starts is how often each node was started since the cluster came up.
func (op *operator) starts(ids []int32) map[int32]int {
	op.t.Helper()
	out := map[int32]int{}
	for _, id := range ids {
		n, err := op.c.Starts(id)
		if err != nil {
			op.t.Fatal(err)
		}
		if slices.Contains(op.thawed, id) {
			n-- // the test's own restart
		}
		out[id] = n
	}
	return out
}

// startedSince wants each node started so many times since it was counted.
func (op *operator) startedSince(before map[int32]int, want int) {
	op.t.Helper()
	for id, n := range op.starts(slices.Sorted(maps.Keys(before))) {
		if n-before[id] != want {
			op.t.Errorf("node %d was started %d times, want %d", id, n-before[id], want)
		}
	}
}

// property reads one key of a node's file; ok is false when the line is absent.
func (op *operator) property(id int32, key string) (string, bool) {
	op.t.Helper()
	f, err := os.Open(op.c.PropertiesPath(id))
	if err != nil {
		op.t.Fatal(err)
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	for lines.Scan() {
		if k, v, ok := strings.Cut(lines.Text(), "="); ok && strings.TrimSpace(k) == key {
			return strings.TrimSpace(v), true
		}
	}
	return "", false
}
