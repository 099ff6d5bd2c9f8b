package remote

import (
	"context"
	"errors"
	"strings"
)

// Process identifies a Kafka process by PID and start time, which guards against PID reuse.
type Process struct {
	PID, Born string
}

var errNoProcess = errors.New("did not find exactly one Kafka process with this properties file")

// Find returns the single process that runs Kafka with the given properties file.
func (w *Watched) Find(ctx context.Context, properties string) (Process, error) {
	if !isWatchable(properties) {
		return Process{}, errNoProcess
	}
	if err := w.watcher.lock(ctx); err != nil {
		return Process{}, err
	}
	defer w.watcher.unlock()
	r := w.watcher.query(ctx, "find - %s", properties)
	pids := strings.Fields(string(r.data))
	if r.err != nil || len(pids) != 1 {
		return Process{}, errors.Join(r.err, errNoProcess)
	}
	p := Process{PID: pids[0]}
	if p.Born = w.startTime(ctx, p.PID); p.Born == "" {
		return Process{}, errNoProcess
	}
	return p, nil
}

// Lives reports whether a process is known to be still running.
func (w *Watched) Lives(ctx context.Context, p Process) bool {
	if w.watcher.lock(ctx) != nil {
		return false
	}
	defer w.watcher.unlock()
	return p.Born != "" && w.startTime(ctx, p.PID) == p.Born
}

// startTime returns the start time of a process, or "" if it has exited or is not visible.
func (w *Watched) startTime(ctx context.Context, pid string) string {
	r := w.watcher.query(ctx, "born %s", pid)
	fields := strings.Fields(string(r.data))
	if r.err != nil || r.status != "same" || len(fields) != 2 {
		return ""
	}
	return startTimeIfAlive(fields[0], fields[1])
}
