package ci_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// runner reproduces how a vendor's runner starts and cancels a step.
type runner struct {
	example func(*testing.T) example
	shell   string
	markers []string // variables by which it finds the processes of a job
	cancel  func(*process)
}

var runners = map[string]runner{
	// ProcessInvoker.cs signals only the step's process. JobExtension.cs then kills the orphans.
	"GitHub": {gitHubExample, "bash", []string{"RUNNER_TRACKING_ID"}, func(p *process) {
		p.signal(syscall.SIGINT, 7500*time.Millisecond)
		p.signal(syscall.SIGTERM, 2500*time.Millisecond)
		p.signal(syscall.SIGKILL, 0)
		for _, pid := range p.marked("RUNNER_TRACKING_ID") {
			_ = syscall.Kill(pid, syscall.SIGKILL)
		}
	}},
	// helpers/process signals the process group. Its grace period of 10 minutes is shortened here.
	"GitLab": {gitLabExample, "bash", nil, func(p *process) {
		_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGTERM)
		p.grace(3 * time.Second)
		_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL)
	}},
	// A runner that runs as root uses `su -c`, which starts a new session and signals only the shell.
	"GitLab with su": {gitLabExample, "bash", nil, func(p *process) {
		p.signal(syscall.SIGTERM, 2*time.Second)
		p.signal(syscall.SIGKILL, 0)
	}},
	// ProcessTree.java terminates each marked process and its descendants: once for the sh step,
	// and again when the build leaves the agent.
	"Jenkins": {jenkinsExample, "sh", []string{"JENKINS_SERVER_COOKIE", "JENKINS_NODE_COOKIE"}, func(p *process) {
		for _, marker := range []string{"JENKINS_SERVER_COOKIE", "JENKINS_NODE_COOKIE"} {
			for _, pid := range p.marked(marker) {
				terminateTree(pid)
			}
			p.grace(5 * time.Second)
		}
	}},
}

// process is a running step.
type process struct {
	cmd    *exec.Cmd
	log    string // its unique path is also the value of the markers
	exited chan struct{}
}

func (r runner) start(t *testing.T, s staging, st step) *process {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "step.sh")
	must(t, os.WriteFile(path, []byte(st.script+"\n"), 0o600))
	p := &process{cmd: exec.CommandContext(t.Context(), r.shell, "-e", path), log: filepath.Join(dir, "log"), exited: make(chan struct{})}
	log, err := os.Create(p.log)
	must(t, err)
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr, p.cmd.SysProcAttr = s.workspace, log, log, &syscall.SysProcAttr{Setpgid: true}
	p.cmd.Env = []string{"HOME=" + s.home, "PATH=" + os.Getenv("PATH")}
	for key, value := range st.env {
		p.cmd.Env = append(p.cmd.Env, key+"="+value)
	}
	for _, marker := range r.markers {
		p.cmd.Env = append(p.cmd.Env, marker+"="+p.log)
	}
	must(t, p.cmd.Start())
	must(t, log.Close())
	go func() {
		_ = p.cmd.Wait() // see ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("$ %s\n%s", st.script, contents(p.log))
		}
	})
	return p
}

// run requires each step to succeed.
func (r runner) run(t *testing.T, s staging, steps []step) {
	t.Helper()
	for _, st := range steps {
		p := r.start(t, s, st)
		if <-p.exited; !p.cmd.ProcessState.Success() {
			t.Fatalf("%s: %s", st.script, p.cmd.ProcessState)
		}
	}
}

func (p *process) signal(s syscall.Signal, grace time.Duration) {
	_ = p.cmd.Process.Signal(s) // it may have exited
	p.grace(grace)
}

// grace reports whether the step exits within a period.
func (p *process) grace(period time.Duration) bool {
	select {
	case <-p.exited:
		return true
	case <-time.After(period):
		return false
	}
}

// await waits for a condition that must become true while the step runs.
func (p *process) await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for !done() {
		if p.grace(100 * time.Millisecond) {
			t.Fatalf("the step ended before %s: %s", what, p.cmd.ProcessState)
		}
	}
}

// marked lists the processes that have inherited a marker from this step.
func (p *process) marked(marker string) []int {
	return processesWith("environ", "\x00", marker+"="+p.log)
}

func terminateTree(pid int) {
	for _, child := range processesWith("status", "\n", "PPid:\t"+strconv.Itoa(pid)) {
		terminateTree(child)
	}
	_ = syscall.Kill(pid, syscall.SIGTERM)
}

// processesWith lists the processes whose file in /proc has an entry.
func processesWith(file, separator, entry string) (pids []int) {
	dirs, _ := os.ReadDir("/proc")
	for _, dir := range dirs {
		pid, err := strconv.Atoi(dir.Name())
		if err == nil && slices.Contains(strings.Split(contents(filepath.Join("/proc", dir.Name(), file)), separator), entry) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// contents is empty for a file that cannot be read.
func contents(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}
