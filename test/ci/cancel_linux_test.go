package ci_test

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
	"migrator/test/simnodes"
	"migrator/test/simwire"
	"migrator/test/testcmd"
)

// The job is canceled while a broker is down, and the broker's stop command outlasts the runner's
// last signal.
func TestExampleJobs_SurviveACancellation(t *testing.T) {
	if os.Getenv(unprivileged) == "" {
		nightly(t)
		rerunUnprivileged(t)
		return
	}
	for name, r := range runners {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, e := startStaging(t), r.example(t)
			last := len(e.steps) - 1
			s.checkOut(t)
			r.run(t, s, e.steps[:last])
			job := r.start(t, s, e.steps[last])
			job.await(t, "a broker stopped", func() bool { return len(s.stoppedBrokers()) > 0 })
			r.cancel(job)
			for _, st := range e.always { // the runner gives up on these too
				p := r.start(t, s, st)
				p.await(t, "the rehearsal stopped", func() bool { return contents(p.log) != "" })
				r.cancel(p)
			}
			if len(s.stoppedBrokers()) == 0 {
				t.Fatal("the broker was started before the cancellation was complete")
			}

			must(t, os.Remove(s.hold))
			r.run(t, s, e.always)
			s.check(t, "interrupted")

			s.checkOut(t)
			r.run(t, s, slices.Concat(e.steps, e.always))
			s.check(t, "green")
			brokers, _ := s.sim.NodeIDs()
			for _, id := range brokers {
				if !s.sim.Serves(id) {
					t.Errorf("broker %d does not serve after a completed rehearsal", id)
				}
			}
		})
	}
}

func nightly(t *testing.T) {
	t.Helper()
	if os.Getenv("MIGRATOR_NIGHTLY") == "" {
		t.Skip("runs in the suite examples, or with MIGRATOR_NIGHTLY=1")
	}
}

const unprivileged = "MIGRATOR_TEST_UNPRIVILEGED"

// rerunUnprivileged runs the test in a directory with migrator and docs/ci. Root runs it as nobody,
// who may be unable to read the repository or t.TempDir.
func rerunUnprivileged(t *testing.T) {
	dir, err := os.MkdirTemp("", "ci-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	self, err := os.Executable()
	must(t, err)
	must(t, os.CopyFS(filepath.Join(dir, "docs/ci"), os.DirFS("../../docs/ci")))
	testcmd.Run(t, "go", "build", "-o", dir, "../../cmd/migrator")
	testcmd.Run(t, "cp", self, filepath.Join(dir, "ci.test"))
	testcmd.Run(t, "chmod", "-R", "a+rX", dir)
	_, subtests, _ := strings.Cut(flag.Lookup("test.run").Value.String(), "/")
	cmd := exec.CommandContext(t.Context(), "./ci.test", "-test.run="+t.Name()+"/"+subtests, "-test.parallel=4", "-test.timeout=20m")
	cmd.Dir, cmd.Env = dir, []string{unprivileged + "=1", "PATH=" + dir + ":" + os.Getenv("PATH")}
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	if os.Getuid() == 0 {
		const nobody = 65534
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	must(t, cmd.Run())
}

// staging is a simulated cluster and the directories of a runner.
type staging struct {
	sim             *simcluster.Cluster
	config          []byte
	home, workspace string
	hold            string // a broker's stop command does not return while this file exists
}

func startStaging(t *testing.T) staging {
	s := staging{sim: simcluster.New(simcluster.Options{Name: "staging", Seed: 1, Speed: 20, Soak: time.Second}),
		home: t.TempDir(), workspace: t.TempDir(), hold: filepath.Join(t.TempDir(), "hold")}
	must(t, os.WriteFile(s.hold, nil, 0o600))
	s.sim.LoadSlowly(1, 2*time.Minute) // still starting when the canceled job ends
	front, err := simwire.Serve(s.sim)
	must(t, err)
	t.Cleanup(front.Close)
	nodes, err := simnodes.Make(s.sim, t.TempDir())
	must(t, err)
	t.Cleanup(func() { must(t, nodes.Close()) })
	m := s.sim.Migration()
	front.Describe(&m)
	must(t, nodes.Describe(&m))
	for i, n := range m.Nodes {
		if n.Role == cluster.Broker {
			m.Nodes[i].Commands.Stop = append([]string{"sh", "-ec", `"$@"; while [ -e "$0" ]; do sleep 1; done`, s.hold}, n.Commands.Stop...)
		}
	}
	entry := simnodes.ConfigEntry(m)
	entry["rehearsal"] = true
	s.config, err = yaml.Marshal(map[string]any{"migrations": []any{entry}})
	must(t, err)
	return s
}

// checkOut gives the next job a clean workspace.
func (s staging) checkOut(t *testing.T) {
	must(t, os.RemoveAll(s.workspace))
	must(t, os.CopyFS(filepath.Join(s.workspace, "docs"), os.DirFS("docs")))
	must(t, os.WriteFile(filepath.Join(s.workspace, "staging.yaml"), s.config, 0o600))
}

// stoppedBrokers lists the brokers without a process. A canceled rehearsal starts a broker, but does
// not wait until it serves.
func (s staging) stoppedBrokers() (stopped []int32) {
	brokers, _ := s.sim.NodeIDs()
	for _, n := range s.sim.News(map[int32]int{}) {
		if !n.Runs && slices.Contains(brokers, n.Node) {
			stopped = append(stopped, n.Node)
		}
	}
	return stopped
}

// check verifies the cluster and the artifacts after a job.
func (s staging) check(t *testing.T, result string) {
	t.Helper()
	if stopped, violations := s.stoppedBrokers(), s.sim.Violations(); len(stopped)+len(violations) > 0 {
		t.Fatalf("stopped brokers: %v; invariant violations: %v", stopped, violations)
	}
	out := filepath.Join(s.workspace, "rehearsal")
	var report struct{ Result, Why string }
	must(t, json.Unmarshal([]byte(contents(filepath.Join(out, "rehearsal.json"))), &report))
	if report.Result != result {
		t.Fatalf("got %+v, want the result %s", report, result)
	}
	if got, want := strings.Fields(testcmd.Run(t, "ls", "-A", out)), []string{"evidence", "junit.xml", "rehearsal.json", "service.log"}; !slices.Equal(got, want) {
		t.Errorf("the job publishes %v, want %v", got, want)
	}
}
