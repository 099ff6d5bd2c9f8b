package remote

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// javaProcess is a Java process on the local host.
type javaProcess struct {
	Process
	argv   []byte
	groups []string
}

// javaScanner coalesces concurrent scans of /proc for the nodes on the local host. Callers that
// arrive during a scan share the next one, so a result is never older than the call.
type javaScanner struct {
	mu      sync.Mutex
	running bool
	next    *javaScan
}

type javaScan struct {
	done  chan struct{}
	found []javaProcess
	err   error
}

var localJava javaScanner

func (l *javaScanner) look() ([]javaProcess, error) {
	l.mu.Lock()
	if l.next == nil {
		l.next = &javaScan{done: make(chan struct{})}
	}
	pending := l.next
	if !l.running {
		l.running = true
		go l.run()
	}
	l.mu.Unlock()
	<-pending.done
	return pending.found, pending.err
}

// run scans until no caller is waiting.
func (l *javaScanner) run() {
	for {
		l.mu.Lock()
		current := l.next
		l.next, l.running = nil, current != nil
		l.mu.Unlock()
		if current == nil {
			return
		}
		current.found, current.err = listJavaProcesses()
		close(current.done)
	}
}

func listJavaProcesses() ([]javaProcess, error) {
	proc, err := os.Open("/proc")
	if err != nil {
		return nil, err
	}
	defer func() { _ = proc.Close() }()
	names, err := proc.Readdirnames(-1)
	if err != nil {
		return nil, err
	}
	var out []javaProcess
	for _, pid := range names {
		if pid[0] < '0' || pid[0] > '9' {
			continue
		}
		dir := filepath.Join("/proc", pid)
		if name, err := os.ReadFile(filepath.Join(dir, "comm")); err != nil || string(name) != "java\n" {
			continue
		}
		p := javaProcess{Process: Process{PID: pid, Born: localStartTime(pid)}}
		if p.Born == "" {
			continue
		}
		p.argv, _ = os.ReadFile(filepath.Join(dir, "cmdline")) // both are empty if the process has just exited
		groups, _ := os.ReadFile(filepath.Join(dir, "cgroup"))
		p.groups = strings.Split(string(groups), "\n")
		out = append(out, p)
	}
	return out, nil
}
