package remote

import (
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// javaProcess is a Java process of this machine.
type javaProcess struct {
	Process
	argv   []byte
	groups []string
}

// looks at all processes of this machine, which many nodes on it ask for at once:
// who comes while one is under way shares the next, which begins after the question.
type looks struct {
	mu      sync.Mutex
	running bool
	next    *javaLook
}

type javaLook struct {
	over  chan struct{}
	found []javaProcess
	err   error
}

var javaHere looks

func (l *looks) look() ([]javaProcess, error) {
	l.mu.Lock()
	if l.next == nil {
		l.next = &javaLook{over: make(chan struct{})}
	}
	mine := l.next
	if !l.running {
		l.running = true
		go l.run()
	}
	l.mu.Unlock()
	<-mine.over
	return mine.found, mine.err
}

// run goes on while somebody waits.
func (l *looks) run() {
	for {
		l.mu.Lock()
		now := l.next
		l.next, l.running = nil, now != nil
		l.mu.Unlock()
		if now == nil {
			return
		}
		now.found, now.err = allJava()
		close(now.over)
	}
}

func allJava() ([]javaProcess, error) {
	proc, err := os.Open("/proc")
	if err != nil {
		return nil, err
	}
	defer proc.Close()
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
		p.argv, _ = os.ReadFile(filepath.Join(dir, "cmdline")) // one that just ended has neither
		groups, _ := os.ReadFile(filepath.Join(dir, "cgroup"))
		p.groups = strings.Split(string(groups), "\n")
		out = append(out, p)
	}
	return out, nil
}
