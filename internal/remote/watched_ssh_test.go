package remote

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"migrator/internal/remote/sshtest"
)

// idleHost is a host with sudo on which a file, a log and a process are watched.
type idleHost struct {
	server                  *sshtest.Server
	node                    *Watched
	file, log               string
	process                 Process
	next                    Cursor
	shellPID, initialFaults int // the watcher shell, and the page faults of its children after setup
}

func newIdleHost(t *testing.T) *idleHost {
	t.Helper()
	r := &idleHost{server: sshtest.Start(t, "127.0.0.2", "LogLevel VERBOSE")}
	if os.Geteuid() != 0 {
		t.Skip("requires root to use sudo without a password")
	}
	r.node, _ = watchedNode(t, sshNode(t, r.server, "sudo", "-n"))
	dir := t.TempDir()
	r.file, r.log = filepath.Join(dir, "server.properties"), filepath.Join(dir, "server.log")
	put(t, r.file, "a=1\n", 0o640)
	put(t, r.log, "[1] INFO a\n[2] INFO b\n", 0o640)
	cmd := sshtest.Kafka(t, r.file)
	eventually(t, func() (ok bool) {
		var err error
		r.process, err = r.node.Find(t.Context(), r.file)
		return err == nil
	})
	if r.process.PID != strconv.Itoa(cmd.Process.Pid) {
		t.Fatalf("found %+v, want process %d", r.process, cmd.Process.Pid)
	}
	at, err := r.node.Tail(t.Context(), r.log, Cursor{FromEnd: true})
	if err != nil {
		t.Fatal(err)
	}
	r.next = at.Next
	r.poll(t, "a=1\n", "")
	r.shellPID = findShellPID(t, r.log)
	r.initialFaults = r.childPageFaults(t)
	return r
}

// poll performs the reads of one observer poll.
func (r *idleHost) poll(t *testing.T, file, lines string) {
	t.Helper()
	if data, err := r.node.ReadFile(t.Context(), r.file); err != nil || string(data) != file {
		t.Errorf("%q, %v; want %q", data, err, file)
	}
	if data, err := r.node.ReadFile(t.Context(), r.file+".none"); err == nil {
		t.Errorf("read %q from a missing file", data)
	}
	got, err := r.node.Tail(t.Context(), r.log, r.next)
	if err != nil || string(got.Data) != lines {
		t.Errorf("%q, %v; want %q", got.Data, err, lines)
	}
	r.next = got.Next
}

// sessions returns the number of commands that the host has received.
func (r *idleHost) sessions() int { return strings.Count(r.server.Log(), "Starting session") }

// childPageFaults returns the page faults of all children that the shell has reaped. Every new
// process causes at least one.
func (r *idleHost) childPageFaults(t *testing.T) int {
	t.Helper()
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(r.shellPID) + "/stat")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	n, err := strconv.Atoi(strings.Fields(rest)[8])
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// Without the watcher, an idle cluster costs each node eleven processes and fifteen sudo log lines
// per second.
func TestWatched_IdlePollStartsNoProcessOrSession(t *testing.T) {
	r := newIdleHost(t)
	sessions := r.sessions()
	if sessions == 0 {
		t.Fatal("the SSH server logged no session, so sessions cannot be counted")
	}
	for i := range 20 {
		line := "[" + strconv.Itoa(i) + "] INFO a line now and then\n"
		f, err := os.OpenFile(r.log, os.O_APPEND|os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.WriteString(line); err != nil {
			t.Fatal(err)
		}
		_ = f.Close()
		r.poll(t, "a=1\n", line)
		if !r.node.Lives(t.Context(), r.process) {
			t.Error("the process is not reported as running")
		}
		if j, err := r.node.Java(t.Context()); err != nil || j.Groups[r.process] == nil {
			t.Errorf("%+v is not listed in %+v: %v", r.process, j, err)
		}
	}
	if n := r.sessions() - sessions; n != 0 {
		t.Errorf("%d new sessions in 20 polls", n)
	}
	if n := r.childPageFaults(t) - r.initialFaults; n != 0 {
		t.Errorf("the watcher started processes during 20 polls: %d page faults", n)
	}
}

func TestWatched_SurvivesLostOrHungConnection(t *testing.T) {
	r := newIdleHost(t)
	r.server.Cut()
	put(t, r.file, "a=2\n", 0o640)
	r.poll(t, "a=2\n", "")
	eventually(t, func() bool { _, err := os.Stat("/proc/" + strconv.Itoa(r.shellPID)); return err != nil })

	r.node.watcher.retryAt = r.node.watcher.retryAt.Add(-maxWatcherBackoff) // skip the backoff
	r.poll(t, "a=2\n", "")
	r.shellPID = findShellPID(t, r.log)
	r.server.Pause()
	put(t, r.file, "a=3\n", 0o640)
	if r.node.Lives(t.Context(), r.process) {
		t.Error("a process on a hung host is reported as running")
	}
	r.server.Resume()
	r.poll(t, "a=3\n", "")
}
