package remote

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
)

// Java is a snapshot of the Java processes on a host, with their control groups.
type Java struct {
	Life   int // generation of the watcher shell; the host may have rebooted between two shells
	Groups map[Process][]string
}

var errHidden = errors.New("processes of other users are hidden")

// NoneSince reports whether no Java process has started since an earlier snapshot.
func (j Java) NoneSince(earlier Java) bool {
	for p := range j.Groups {
		if _, known := earlier.Groups[p]; !known {
			return false
		}
	}
	return j.Life == earlier.Life
}

// Under returns the processes whose control group path has a matching component.
func (j Java) Under(match func(name string) bool) []Process {
	var found []Process
	for p, groups := range j.Groups {
		if slices.ContainsFunc(groups, func(path string) bool { return slices.ContainsFunc(strings.Split(path, "/"), match) }) {
			found = append(found, p)
		}
	}
	return found
}

// Java lists the Java processes without starting a process on the host.
func (w *Watched) Java(ctx context.Context) (Java, error) {
	if err := w.watcher.lock(ctx); err != nil {
		return Java{}, err
	}
	defer w.watcher.unlock()
	r := w.watcher.query(ctx, "java")
	if r.err != nil {
		return Java{}, r.err
	}
	if r.status != "same" {
		return Java{}, errHidden
	}
	out := Java{Life: w.watcher.generation, Groups: map[Process][]string{}}
	var current Process
	for line := range strings.Lines(string(r.data)) {
		line = strings.TrimSuffix(line, "\n")
		if _, group, ok := strings.Cut(line, ":"); ok {
			if current.Born != "" {
				out.Groups[current] = append(out.Groups[current], group)
			}
			continue
		}
		current = Process{}
		if f := strings.Fields(line); len(f) == 3 {
			current = Process{PID: f[0], Born: startTimeIfAlive(f[1], f[2])}
		}
		if current.Born != "" {
			out.Groups[current] = nil
		}
	}
	return out, nil
}

// Java is like Watched.Java, but reads /proc directly.
func (l *Local) Java(ctx context.Context) (Java, error) {
	return within(ctx, func() (Java, error) {
		if _, err := os.ReadFile("/proc/1/comm"); err != nil {
			return Java{}, errHidden
		}
		all, err := localJava.look()
		if err != nil {
			return Java{}, err
		}
		out := Java{Groups: map[Process][]string{}}
		for _, p := range all {
			out.Groups[p.Process] = p.groups
		}
		return out, nil
	})
}
